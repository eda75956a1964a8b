name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  ci-release:
    uses: ./.github/workflows/ci.yml
    with:
      target: ci-release
    permissions:
      contents: read
  release:
    needs: ci-release
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # for the changelog
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true # the runner's own copy may lack security fixes
      - uses: goreleaser/goreleaser-action@v7
        with:
          version: "~> v2"
          args: release --clean
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
  npm:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: npm # a published version cannot be replaced, so this may require an approval
    permissions:
      contents: read
      id-token: write # for provenance and trusted publishing
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - uses: actions/setup-node@v6
        with:
          node-version: 24 # trusted publishing needs npm 11.5.1
          registry-url: https://registry.npmjs.org
      - run: make npm PLATFORMS=all VERSION="$GITHUB_REF_NAME"
        env:
          GOFLAGS: -trimpath
      - run: .ci/publish-npm --provenance
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }} # only for the first release of a package
