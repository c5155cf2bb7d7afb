package registries

import (
	"regexp"
	"time"
)

// What Docker Hub allows in a window, without credentials and with those of a free account.
const (
	HubLimit      = 100
	HubLoginLimit = 200
	// HubWindow is the window that Docker Hub's headers report, and HubDocumentedWindow the one in its documentation.
	HubWindow           = time.Hour
	HubDocumentedWindow = 6 * time.Hour
	// HubHeadersRead is the month in which its headers were last seen to report HubWindow.
	HubHeadersRead = "2026-11"
)

// acrDomains is a regular expression for the domains of Azure Container Registry: those of the public cloud, China,
// Germany and the US government. kubernetes-sigs/cloud-provider-azure has the same list.
const acrDomains = `azurecr\.(?:io|cn|de|us)`

const googleIdentity = "that the node's service account and access scopes allow reading Artifact Registry"

// Only a number from the vendor's own documentation or headers belongs in Limit, because `plan` assumes it.
var profiles = []Profile{{
	Name: "Docker Hub",
	Host: "docker.io",
	Aliases: []string{
		"index.docker.io", "registry-1.docker.io", "registry.docker.io", "registry.hub.docker.com", "registry.docker.com",
		"docker.n8n.io", "docker.redpanda.com", // vendors' names that lead to Docker Hub
	},
	BudgetName:    "docker-hub",
	Public:        true,
	DotlessOwners: true,
	Storage:       regexp.MustCompile(`\.(?:docker\.com|cloudflarestorage\.com)$`),
	Limit:         Limit{Count: HubLimit, Unit: Pulls, Window: HubWindow, Per: PerIP, Reported: true},
	LoginLimit:    Limit{Count: HubLoginLimit, Unit: Pulls, Window: HubWindow, Per: PerAccount, Reported: true},
	FreeHEAD:      true,
	Sources: []Source{
		{Title: "pulls", URL: "https://docs.docker.com/docker-hub/usage/pulls/", Date: "2026-12"},
		{Title: "hosts", URL: "https://docs.docker.com/desktop/setup/allow-list/", Date: "2026-12"},
		{Title: "docker.n8n.io", URL: "https://github.com/n8n-io/n8n/issues/32102", Date: "2026-06"},
		{Title: "docker.redpanda.com", URL: "https://github.com/redpanda-data/documentation/issues/1905", Date: "2023-08"},
	},
	Manual: Manual{
		Limits: "The window is that of its headers (" + HubHeadersRead + "); its documentation says six hours. An IPv6 /64 counts as one IP, and each " +
			"platform as one pull. Paid plans have no limit.",
		Throttling: "Headers, except for [exempt images](accounting.md#exempt-images); 429 `pull rate limit`",
		Settings:   "[Credentials](../credentials.md#tell-pace), if pods have them",
		LayerHosts: []string{"production.cloudfront.docker.com", "production.cloudflare.docker.com", "docker-images-prod.*.r2.cloudflarestorage.com"},
	},
}, {
	Name:       "Amazon ECR Public",
	Host:       "public.ecr.aws",
	Aliases:    []string{"ecr-public.aws.com"},
	BudgetName: "ecr-public",
	Public:     true,
	Storage:    regexp.MustCompile(`\.cloudfront\.net$`),
	Limit:      Limit{Count: 1, Unit: Pulls, Window: time.Second, Per: PerIP},
	LoginLimit: Limit{Count: 10, Unit: Pulls, Window: time.Second, Per: PerAccount},
	OwnCloud:   "aws",
	Token: Token{
		Command:  "aws ecr-public get-login-password --region us-east-1",
		Lifetime: 12 * time.Hour,
		Provider: "ecr-credential-provider, with the images' host in its matchImages",
	},
	Sources: []Source{{Title: "quotas", URL: "https://docs.aws.amazon.com/AmazonECR/latest/public/public-service-quotas.html", Date: "2026-12"}},
	Manual: Manual{
		Limits:     "Nodes in AWS get the higher rate without credentials. Anonymous clients elsewhere also get only 500 GB per month, which Pace does not track.",
		Throttling: "429 `Rate exceeded`, `Data limit exceeded`",
		Settings:   "[ecr-public.yaml](../../manifests/samples/ecr-public.yaml)",
		LayerHosts: []string{"*.cloudfront.net"},
	},
}, {
	Name: "Amazon ECR",
	// The domains are those of the credential providers of AWS, with its isolated partitions.
	Pattern: regexp.MustCompile(`^[^.]+\.dkr[.-]ecr(?:-fips)?\.[a-z0-9-]+\.(?:amazonaws\.(?:com|com\.cn|eu)|on\.(?:aws|amazonwebservices\.com\.cn)|` +
		`sc2s\.sgov\.gov|c2s\.ic\.gov|cloud\.adc-e\.uk|csp\.hci\.ic\.gov)$`),
	Storage:       regexp.MustCompile(`-starport-layer-bucket\.s3.`),
	NodeIdentity:  "that the node's IAM role may pull from ECR",
	Token:         Token{Command: "aws ecr get-login-password", Lifetime: 12 * time.Hour, Provider: "ecr-credential-provider"},
	UpstreamLogin: "give the pull-through cache rule a secret in AWS Secrets Manager",
	Limit:         Limit{Count: 2000, Unit: Manifests, Window: time.Second, Per: PerAccount},
	Sources:       []Source{{Title: "quotas", URL: "https://docs.aws.amazon.com/AmazonECR/latest/userguide/service-quotas.html", Date: "2026-12"}},
	Manual: Manual{
		Hosts:      []string{"123456789012.dkr.ecr.*.amazonaws.com"},
		Limits:     "Each region has its own quota, which AWS raises on request.",
		Throttling: "429 `Rate exceeded`",
		LayerHosts: []string{"prod-*-starport-layer-bucket.s3.*.amazonaws.com"},
	},
}, {
	Name:          "Google Artifact Registry",
	Host:          "gcr.io",
	Pattern:       regexp.MustCompile(`\.(?:pkg\.dev|gcr\.io)$`),
	Storage:       regexp.MustCompile(`^storage\.googleapis\.com$|\.pkg\.dev$`),
	NodeIdentity:  googleIdentity,
	Token:         Token{Command: "gcloud auth print-access-token", Lifetime: time.Hour, Lasting: "a service account key", Provider: "auth-provider-gcp"},
	UpstreamLogin: "give the remote repository upstream credentials from Secret Manager",
	Limit:         Limit{Count: 60000, Unit: Requests, Window: time.Minute, Per: PerProject},
	Sources:       []Source{{Title: "quotas", URL: "https://cloud.google.com/artifact-registry/quotas", Date: "2026-12"}},
	Manual: Manual{
		Hosts:      []string{"*.pkg.dev", "*.gcr.io"},
		Limits:     "A pull takes about ten requests.",
		Throttling: "429 `Quota exceeded for quota metric`",
		Settings:   "Optional: [artifact-registry.yaml](../../manifests/samples/artifact-registry.yaml)",
		LayerHosts: []string{"storage.googleapis.com"},
	},
}, {
	Name:     "registry.k8s.io",
	Host:     "registry.k8s.io",
	Public:   true,
	Storage:  regexp.MustCompile(`\.pkg\.dev$|^prod-registry-k8s-io-.+\.amazonaws\.com$`),
	NoLogins: true,
	Sources:  []Source{{Title: "maintainers", URL: "https://github.com/kubernetes/registry.k8s.io/issues/153", Date: "2023-03"}},
	Manual: Manual{
		Limits:     "5,000 requests per minute per IP ?, and a quota that all users share",
		Throttling: "429 `Quota exceeded`; Pace's circuit breaker ignores a single 429",
		LayerHosts: []string{"*.pkg.dev", "prod-registry-k8s-io-*.amazonaws.com"},
	},
}, {
	Name:         "k8s.gcr.io",
	Host:         "k8s.gcr.io",
	Storage:      regexp.MustCompile(`^(?:registry\.k8s\.io|storage\.googleapis\.com)$|\.pkg\.dev$|^prod-registry-k8s-io-.+\.amazonaws\.com$`),
	NoLogins:     true,
	NodeIdentity: googleIdentity, // it needs none, but Google's credential provider answers for all of gcr.io
	Manual: Manual{
		Limits:     "It redirects to registry.k8s.io.",
		LayerHosts: []string{"registry.k8s.io"},
	},
}, {
	Name:          "Azure Container Registry",
	Pattern:       regexp.MustCompile(`\.` + acrDomains + `$`),
	Storage:       regexp.MustCompile(`\.(?:data\.` + acrDomains + `|blob\.core\.(?:windows\.net|chinacloudapi\.cn|cloudapi\.de|usgovcloudapi\.net))$`),
	NodeIdentity:  "that the kubelet's identity has the AcrPull role (`az aks check-acr`)",
	Token:         Token{Command: "az acr login --expose-token", Lifetime: 3 * time.Hour, Lasting: "a service principal or a repository-scoped token", Provider: "acr-credential-provider", User: "00000000-0000-0000-0000-000000000000"},
	UpstreamLogin: "give the cache rule a credential set",
	Limit:         Limit{Count: 5000, Unit: Requests, Window: time.Minute, Per: PerAccount},
	Sources:       []Source{{Title: "tiers", URL: "https://learn.microsoft.com/en-us/azure/container-registry/container-registry-skus", Date: "2026-10"}},
	Manual: Manual{
		Hosts:      []string{"*.azurecr.io", "*.azurecr.cn", "*.azurecr.de", "*.azurecr.us"},
		Limits:     "That is half of the registry's quota, and Premium doubles both. A cluster's nodes share one identity, as do all anonymous clients.",
		Throttling: "429 with `aka.ms/acr/skus` and `Retry-After`",
		LayerHosts: []string{"*.blob.core.windows.net", "*.data.azurecr.io"},
	},
}, {
	Name:     "Microsoft Artifact Registry",
	Host:     "mcr.microsoft.com",
	Public:   true,
	Storage:  regexp.MustCompile(`\.mscr\.io$`),
	NoLogins: true,
	Sources: []Source{
		{Title: "report", URL: "https://github.com/Azure/acr/issues/754", Date: "2024-05"},
		{Title: "hosts", URL: "https://aka.ms/mcr/firewallrules", Date: "2026-12"},
	},
	Manual: Manual{
		Throttling: "429 with `Ref A: .. Ref B: ..` ?",
		LayerHosts: []string{"*.data.mcr.microsoft.com"},
	},
}, {
	Name:          "GitHub Container Registry",
	Host:          "ghcr.io",
	BudgetName:    "ghcr",
	Public:        true,
	DotlessOwners: true,
	Storage:       regexp.MustCompile(`\.githubusercontent\.com$`),
	Sources:       []Source{{Title: "report", URL: "https://github.com/dependabot/cli/issues/380", Date: "2024-11"}},
	Manual: Manual{
		Limits:     "44,000 requests per minute, shared by all users ?",
		Throttling: "429 `retry-after: .., allowed: 44000/minute` ?",
		LayerHosts: []string{"pkg-containers.githubusercontent.com"},
	},
}, {
	Name:       "Quay.io",
	Host:       "quay.io",
	BudgetName: "quay",
	Public:     true,
	Storage:    regexp.MustCompile(`\.cloudfront\.net$|^quayio-.+\.amazonaws\.com$`),
	LowLimit:   true,
	Sources:    []Source{{Title: "Red Hat", URL: "https://access.redhat.com/solutions/6218921", Date: "2026-12"}},
	Manual: Manual{
		Limits:     "A few requests per second per IP and request type",
		Throttling: "429 `Too many requests`",
		LayerHosts: []string{"cdn*.quay.io"},
	},
}, {
	Name:    "GitLab.com",
	Host:    "registry.gitlab.com",
	Public:  true,
	Storage: regexp.MustCompile(`\.gitlab-static\.net$|(?:^|\.)storage\.googleapis\.com$`),
	// The published numbers are those of gitlab.com. The handbook shows that requests to the registry bypass what enforces them.
	LowLimit: true,
	Sources: []Source{
		{Title: "limits", URL: "https://docs.gitlab.com/user/gitlab_com/rate_limits/", Date: "2026-12"},
		{Title: "handbook", URL: "https://handbook.gitlab.com/handbook/engineering/infrastructure/rate-limiting", Date: "2027-01"},
		{Title: "hosts", URL: "https://docs.gitlab.com/user/gitlab_com/", Date: "2026-12"},
	},
	Manual: Manual{
		Limits:     "No published number, but each pull requests a token from gitlab.com, which allows an IP 500 anonymous requests per minute (60 per hour are announced)",
		Throttling: "From gitlab.com: 429 `Retry later`, or 403 for 15 minutes after 300 failed logins in a minute",
		LayerHosts: []string{"cdn.registry.gitlab-static.net", "*.storage.googleapis.com"},
	},
}, {
	Name:    "NVIDIA NGC",
	Host:    "nvcr.io",
	Public:  true,
	Sources: []Source{{Title: "guide", URL: "https://docs.nvidia.com/ngc/ngc-private-registry-user-guide/", Date: "2026-12"}},
	Manual:  Manual{LayerHosts: []string{"layers.nvcr.io"}},
}, {
	Name:    "Elastic",
	Host:    "docker.elastic.co",
	Storage: regexp.MustCompile(`^docker-auth\.elastic\.co$|\.r2\.cloudflarestorage\.com$`),
	Sources: []Source{{Title: "report", URL: "https://github.com/hashicorp/terraform-provider-docker/issues/243", Date: "2020-02"}},
	Manual:  Manual{LayerHosts: []string{"docker-auth.elastic.co", "*.r2.cloudflarestorage.com"}},
}, {
	Name:   "Chainguard",
	Host:   "cgr.dev",
	Public: true,
}, {
	Name:    "Red Hat",
	Pattern: regexp.MustCompile(`^registry\.(?:.+\.)?redhat\.(?:io|com)$`),
	Manual:  Manual{Hosts: []string{"registry.redhat.io", "registry.*.redhat.com"}},
}}
