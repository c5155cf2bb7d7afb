# Pace: targets for people and for continuous integration.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
GO ?= go
SUITE ?= all
# As the programs of the test cluster are built, so that what both need is compiled once.
export CGO_ENABLED := 0
# Property tests draw the same cases in every run. RAPID_SEED=0 draws new ones.
export RAPID_SEED ?= 1
# A first run is mostly compiling, and the compiler spends much of it collecting garbage.
# Benchmarks and the programs of the test cluster keep Go's default.
check lint race virtual demo-simulated: export GOGC ?= 400
# Where micromamba is installed, these take an older Kubernetes from conda-forge to start sooner. Other targets build the newest.
test demo: export PACE_CLUSTER_CONDA ?= 1

.PHONY: help
help: ## list the targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | sort

.PHONY: build
build: ## the binaries, into bin/
	$(GO) build -o bin/ ./cmd/kubectl-pace ./cmd/pacer

.PHONY: image
image: ## the controller's image for every platform, into dist/
	$(GO) run ./cmd/release -image $(if $(VERSION),-version $(VERSION))

.PHONY: dist
dist: ## all that is published, into dist/: image, plugin, manifests, chart, what they are made of; KEY=key.pem signs
	$(GO) run ./cmd/release $(if $(VERSION),-version $(VERSION)) $(if $(KEY),-key $(KEY))

# Tests pass -vet=off, because make lint does that work. With the other settings of go test, vet would analyze all dependencies again.
.PHONY: check
check: ## the quick tests of every package; LONG=1 adds the long campaigns
	$(GO) test -vet=off -timeout 30m $(if $(LONG),,-short) ./...

# The packages that start goroutines, or that guard their data against those of others.
CONCURRENT = $(addprefix ./,$(sort $(dir $(shell git grep -lE '^\s*go [a-z]|\.Go\W|"sync(/atomic)?"' -- '*.go' ':!*_test.go'))))

.PHONY: race
race: ## the quick tests of the packages with goroutines, with the race detector; needs a C compiler
	CGO_ENABLED=1 $(GO) test -race -vet=off -timeout 60m -short $(CONCURRENT)

.PHONY: lint
lint: ## gofmt, vet and staticcheck
	@test -z "$$(gofmt -l $$(git ls-files '*.go'))" || { echo 'not gofmted:'; gofmt -l $$(git ls-files '*.go'); exit 1; }
	$(GO) vet ./...
	cd test/upstream && $(GO) vet ./...
	cd test/virtual && $(GO) vet ./...
	$(GO) tool staticcheck ./...
	staticcheck=$$($(GO) tool -n staticcheck) && cd test/virtual && $$staticcheck ./...

.PHONY: test
test: lint ## lint, all unit tests, histories in virtual time, a real browser, and every use of Pace on real clusters; SEED=2 is another order of those cases
	$(MAKE) check LONG=1
	cd test/upstream && $(GO) test -vet=off ./... # what Pace believes of other software
	cd test/virtual && $(GO) test -vet=off -timeout 20m ./... # fixed histories on a cluster in virtual time
	CI=true $(GO) test -vet=off -count=1 -timeout 10m ./test/browser/...
	$(MAKE) e2e SUITE=promises SEED=$(or $(SEED),1)

.PHONY: demo
demo: ## what Pace gains: simulated at once, then on a real local cluster
	$(GO) run ./test/demo

.PHONY: demo-simulated
demo-simulated: ## what Pace gains, simulated: no cluster, no root
	$(GO) run ./test/demo -simulated

.PHONY: e2e
e2e: ## all suites on real clusters, or one: make e2e SUITE=main; SEED repeats an order
	$(MAKE) --keep-going suites $(if $(filter all,$(SUITE)),cluster oldest)

.PHONY: suites
suites:
	$(GO) run ./test/e2e/cmd/e2e -suite $(SUITE) $(if $(SEED),-seed $(SEED)) $(E2E_FLAGS)

.PHONY: cluster
cluster: ## the tests of the test cluster itself
	CI=true PACE_CLUSTER=1 $(GO) test -vet=off -count=1 -timeout 25m ./test/cluster/...

.PHONY: oldest
oldest: ## the main job on the oldest Kubernetes that Pace is tested on, with Helm 3
	PACE_CLUSTER_OLDEST=1 $(GO) run ./test/e2e/cmd/e2e -suite main -run '^(paced|follow-the-image|images-ahead|mid-hold|charted|uninstall)$$'

.PHONY: bench
bench: ## benchmarks of the decision code and the simulator, then what Pace costs real clusters, one of 5,000 nodes, and what it gains there
	$(GO) test -run '^$$' -bench . -benchmem ./pacer/... ./simulate/... ./plugin/doctor/audit
	$(GO) run ./test/bench/simulator
	$(GO) run ./test/bench
	$(GO) run ./test/bench/rollouts
	$(GO) run ./test/twins -benchmark -shrink=false -parallel 1 'no-surge stop=40s: release' 'no-surge: break 15s fail 10s revert' 'no-surge pod-quota: break 170s push'
	$(GO) run ./test/bench/requests
	$(GO) run ./test/bench/scale
	$(GO) run ./test/bench/scale -answers -nodes 1000 -pods 30000 -each 30 -share 3
	$(MAKE) suites SUITE=benchmarks

.PHONY: chaos
chaos: ## a randomised fault campaign on the real cluster; SEED repeats one
	$(GO) run ./test/chaos $(if $(SEED),-seed $(SEED))

.PHONY: twins
twins: ## random histories on the real cluster, each with and without Pace; SEED repeats a run, HISTORIES=20 shortens it
	$(GO) run ./test/twins $(if $(SEED),-seed $(SEED)) $(if $(HISTORIES),-histories $(HISTORIES))

.PHONY: virtual
virtual: ## the same on a cluster in virtual time, without root; SEED repeats the histories, HISTORIES=10000 draws more
	$(GO) -C test/virtual run . $(if $(SEED),-seed $(SEED)) $(if $(HISTORIES),-histories $(HISTORIES))

.PHONY: corpus
corpus: ## days of plain workloads, ordinary workloads, scale-ups, outages, short limits, new nodes and mixed days, simulated with and without Pace; DAYS=401-600 takes others
	$(GO) run ./test/corpus -days $(or $(DAYS),1-100)
	$(GO) run ./test/corpus -ordinary $(or $(DAYS),1-192)
	$(GO) run ./test/corpus -surges $(or $(DAYS),1-60)
	for shape in zones database zero slow placeholder; do $(GO) run ./test/corpus -surges $(or $(DAYS),1-60) -shape $$shape; done
	$(GO) run ./test/corpus -outages $(or $(DAYS),1-100)
	$(GO) run ./test/corpus -outages $(or $(DAYS),1-100) -policy 'pullFirst: {rollouts: WhenAtRisk}'
	$(GO) run ./test/corpus -outages $(or $(DAYS),1-60) -drains -policy 'pullFirst: {drains: Always, maxDrainHold: 24h}'
	$(GO) run ./test/corpus -short-limits $(or $(DAYS),1-200)
	$(GO) run ./test/corpus -nodes $(or $(DAYS),1-30)
	$(GO) run ./test/corpus -mixed $(or $(DAYS),1-600)

.PHONY: figures
figures: ## measure the simulated tables of docs/benchmarks.md again, and write them into that page
	$(GO) run ./test/corpus -figures

.PHONY: vuln
vuln: ## known vulnerabilities in the binaries; VULNDB=file://... for a copy of the database
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.9.0 $(if $(VULNDB),-db $(VULNDB)) ./cmd/kubectl-pace ./cmd/pacer

.PHONY: site
site: ## the documentation as web pages, into dist/site
	$(GO) run ./cmd/release -site dist/site

.PHONY: generate
generate: ## CRDs, deep copies and reference pages
	$(GO) generate ./...
	$(GO) test ./cmd/release/artifacts -run '^TestSubchartsAreUpToDate$$' -update
	$(GO) test ./docs/reference ./plugin/reference -update
