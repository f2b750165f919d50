name: Scheduled
on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/scheduled tests
  fresh-seeds: # a failure here is a new finding, and need not be a regression
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/scheduled
  releases:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/scheduled releases
  e2e:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - uses: actions/setup-go@v7
        with:
          go-version-file: conformance/upstream/go.mod
          cache: false # CI's cache has the same key, and should not grow by the kubelet and the specs
      # The nodes run in user namespaces, which Ubuntu restricts.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/scheduled e2e
      - if: ${{ !cancelled() }}
        run: .ci/scheduled kubelet
  controllers:
    strategy:
      fail-fast: false
      matrix:
        stories: ["'quota-*'", "'[!q]*' 'queues-*'"] # those with quotas wait for about 35 minutes
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - uses: actions/setup-go@v7
        with:
          go-version-file: conformance/upstream/go.mod
          cache: false
      - run: .ci/scheduled controllers ${{ matrix.stories }}
  site:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - uses: actions/setup-go@v7
        with:
          go-version-file: conformance/upstream/go.mod
          cache: false
      - run: .ci/scheduled kueue
      - if: ${{ !cancelled() }}
        run: sudo --preserve-env=JAVA_HOME env "PATH=$PATH" .ci/scheduled image
  readme:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {os: macos-latest, language: en_US.UTF-8}
          - {os: ubuntu-latest, language: de_DE.UTF-8}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - run: git config --global core.autocrlf true
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y language-pack-de
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/readme
        env:
          LANG: ${{ matrix.language }}
          LC_ALL: ${{ matrix.language }}
