name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  check:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: [tests, histories, judges, page, chart, compatibility, lint, upstream, packaging]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the checks compare with the release
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -v | sed -n 's|^Maven home:.\(.*\)|\1/bin|p' >> "$GITHUB_PATH" # the runner's own Maven may be older
      - run: rm -rf ~/.m2/repository/io/berth # the cache may hold what another job has installed
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version-file: conformance/upstream/go.mod
          cache-dependency-path: conformance/upstream/go.sum
      - run: sudo apt-get update # promtool comes from the package lists, which only root can update
      - uses: azure/setup-helm@v5
        with:
          version: v4.3.3
      - run: .ci/run ${{ matrix.stage }}
