name: Prepare the tests
description: Installs Go, and restores or builds the programs of the test clusters.

inputs:
  suite:
    description: The end-to-end suite whose programs are needed.
    required: true

runs:
  using: composite
  steps:
  - id: go
    uses: actions/setup-go@v6
    with:
      go-version: stable
      # The tests run as root, whose caches this action does not save.
      cache: false
  - name: Let root use the checkout and the cache
    shell: bash
    # The test cluster needs root, and git trusts only a checkout that its user owns.
    run: |
      sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
      mkdir -p ~/.cache/pullpace
      sudo -H bash -c 'mkdir -p ~/.cache && ln -s "$0" ~/.cache/pullpace' ~/.cache/pullpace
  - id: restore
    uses: actions/cache/restore@v4
    with:
      path: ~/.cache/pullpace
      key: cluster-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-${{ inputs.suite }}-${{ hashFiles('test/cluster/modules/*/go.*', 'test/cluster/binaries/components.go', 'test/e2e/stage/versions.go') }}
  # They are saved before any test runs, so that a failure does not cost the next run a build of Kubernetes.
  - name: Build the programs of the clusters
    if: steps.restore.outputs.cache-hit != 'true'
    shell: bash
    env:
      SUITE: ${{ inputs.suite }}
    run: |
      sudo -H env "PATH=$PATH" make suites SUITE="$SUITE" E2E_FLAGS=-build
      if [ "$SUITE" = all ]; then
        sudo -H env "PATH=$PATH" PACE_CLUSTER_OLDEST=1 make suites SUITE=main E2E_FLAGS=-build
      fi
      sudo chmod -R a+rX ~/.cache/pullpace
  - if: steps.restore.outputs.cache-hit != 'true'
    uses: actions/cache/save@v4
    with:
      path: ~/.cache/pullpace
      key: ${{ steps.restore.outputs.cache-primary-key }}
