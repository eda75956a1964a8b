name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # by a release
    inputs:
      target:
        type: string
        required: true

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6] # each runs its share of the steps
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases, and make lint compares with one
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true # the runner's own copy may lack security fixes
          cache-dependency-path: |
            go.sum
            .ci/go.sum
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3 # .ci/run installs tools from conda-forge
        with:
          init-shell: none
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 # the image's test needs a user namespace
      - run: |
          if git cat-file -e "$BEFORE" 2>/dev/null; then export SINCE=$BEFORE; fi # all commits of a push
          .ci/run "$TARGET" CI_PART=${{ matrix.part }}/6
        env:
          BEFORE: ${{ github.event_name == 'push' && github.event.before || '' }}
          TARGET: ${{ inputs.target || (github.event_name == 'pull_request' && 'ci' || 'ci-full') }}

  desktop:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: .ci/script-game
        shell: bash
