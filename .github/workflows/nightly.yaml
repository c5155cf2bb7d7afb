name: Nightly

on:
  schedule:
  - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  without-cluster:
    name: ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        target: [race, corpus, virtual HISTORIES=10000]
    steps:
    - uses: actions/checkout@v5
      with:
        persist-credentials: false
    - uses: actions/setup-go@v6
      with:
        go-version: stable
    - run: make ${{ matrix.target }}

  on-clusters:
    name: ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
        - {target: e2e, programs: all}
        - {target: chaos, programs: promises}
        - {target: twins, programs: promises}
    steps:
    - uses: actions/checkout@v5
      with:
        # Upgrade tests build earlier commits.
        fetch-depth: 0
        persist-credentials: false
    - uses: ./.github/actions/prepare
      with:
        suite: ${{ matrix.programs }}
    - run: sudo -H env "PATH=$PATH" CI=true make ${{ matrix.target }}
    - name: Collect the logs of failed cases
      if: failure()
      run: sudo find /tmp -maxdepth 1 -name 'pace-*logs-*' -exec tar -czf logs.tar.gz {} +
    - if: failure()
      uses: actions/upload-artifact@v4
      with:
        name: logs-${{ matrix.target }}
        path: logs.tar.gz
        if-no-files-found: ignore
