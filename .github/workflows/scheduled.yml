name: Scheduled
on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  weekly:
    name: ${{ matrix.job }}
    strategy:
      fail-fast: false
      matrix:
        job: [tests, sweeps, seeds, properties, histories, judges, mutations, fuzz, packaging, versions, features, faults, controllers,
          scale, quotas, jobset, ray, operators, autoscaler, kueue, e2e, kubelet, drivers, image]
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -v | sed -n 's|^Maven home:.\(.*\)|\1/bin|p' >> "$GITHUB_PATH" # the runner's own Maven may be older
      - run: rm -rf ~/.m2/repository/io/berth # the cache may hold what another job has installed
      - uses: actions/setup-go@v7
        with:
          go-version-file: conformance/upstream/go.mod
          cache: false # CI's cache has the same key, and should not grow by the kubelet and the specs
      - uses: azure/setup-helm@v5
        with:
          version: v4.3.3
      - run: sudo apt-get update # promtool comes from the package lists
      - if: matrix.job == 'e2e' || matrix.job == 'kubelet' || matrix.job == 'drivers' # Ubuntu restricts the nodes' user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - if: matrix.job != 'image'
        run: .ci/scheduled ${{ matrix.job }}
      - if: matrix.job == 'image'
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
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/readme
        env:
          LANG: ${{ matrix.language }}
          LC_ALL: ${{ matrix.language }}
