package readings

import (
	"net/url"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/test/shop"
)

func TestCredentialsComeFromTheSecretAndAreReadAgainWhenItChanges(t *testing.T) {
	t.Parallel()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: "hub-login"}, Type: corev1.SecretTypeDockerConfigJson, Data: map[string][]byte{
		corev1.DockerConfigJsonKey: []byte(`{"auths":{"docker.io":{"username":"u","password":"p"}}}`)}}
	c := shop.Cluster(secret).Build()
	made := &Clients{reader: c, namespace: v1alpha1.Namespace, common: registry.Config{UserAgent: "test"}, kept: map[string]keptClient{}}
	budget := shop.Budget(1)
	budget.Spec.Identity, budget.Spec.Credentials = v1alpha1.Credentials, &v1alpha1.BudgetCredentials{SecretName: "hub-login"}
	cfg, _, err := made.config(t.Context(), budget)
	if err != nil || cfg.Username != "u" || cfg.Password != "p" {
		t.Fatalf("config as %q, %v: want the login of the Secret", cfg.Username, err)
	}
	open := func() Asker {
		t.Helper()
		got, err := made.Open(t.Context(), budget)
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	first := open()
	if open() != first {
		t.Error("an unchanged PullBudget got a new client, which forgets its tokens")
	}
	secret.Data[corev1.DockerConfigJsonKey] = []byte(`{"auths":{"docker.io":{"username":"u","password":"q"}}}`)
	if err := c.Update(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	if open() == first {
		t.Error("a changed Secret is not used")
	}
	budget.Spec.Credentials.SecretName = "absent"
	if _, err := made.Open(t.Context(), budget); err == nil {
		t.Error("a missing Secret was taken for an anonymous budget")
	}
}

func TestProbesGoThroughTheProxy(t *testing.T) {
	t.Parallel()
	made, err := NewClients(nil, "", "", Network{Proxy: "http://proxy.test:3128", NoProxy: ".corp", Authorities: "of the cluster"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	budget := shop.Budget(1)
	budget.Spec.Probe = &v1alpha1.Probe{CABundle: "of the registry"}
	cfg, _, err := made.config(t.Context(), budget)
	if err != nil {
		t.Fatal(err)
	}
	if through, err := cfg.Proxy(&url.URL{Scheme: "https", Host: "docker.io"}); err != nil || through == nil || through.Host != "proxy.test:3128" {
		t.Errorf("docker.io is asked through %v, %v", through, err)
	}
	if through, err := cfg.Proxy(&url.URL{Scheme: "https", Host: "harbor.corp"}); err != nil || through != nil {
		t.Errorf("harbor.corp is asked through %v, %v", through, err)
	}
	if got := string(cfg.CABundle); got != "of the cluster\nof the registry" {
		t.Errorf("trusted are %q", got)
	}
	if _, err := NewClients(nil, "", "", Network{Proxy: "ftp://proxy.test"}, nil); err == nil {
		t.Error("a proxy that is none was taken")
	}
}
