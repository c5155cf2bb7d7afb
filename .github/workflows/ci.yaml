name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    # Without its cache, a run builds Kubernetes, containerd and etcd from source.
    timeout-minutes: 120
    steps:
    - uses: actions/checkout@v5
      with:
        # Upgrade tests build earlier commits.
        fetch-depth: 0
        persist-credentials: false
    - uses: ./.github/actions/prepare
      with:
        suite: promises
    - name: Test
      run: sudo -H env "PATH=$PATH" CI=true .ci/run
    - name: Collect the logs of failed cases
      if: failure()
      run: sudo find /tmp -maxdepth 1 -name 'pace-*logs-*' -exec tar -czf logs.tar.gz {} +
    - if: failure()
      uses: actions/upload-artifact@v4
      with:
        name: logs
        path: logs.tar.gz
        if-no-files-found: ignore
