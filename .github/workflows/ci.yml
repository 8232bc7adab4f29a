name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  without-root:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - run: node/distribution/launcher/get-maven >>"$GITHUB_PATH"
      - run: mvn --batch-mode verify

  test:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request') && '[".ci/run"]' || '[
            ".ci/test long -pl !tests/e2e,!tests/conformance,!tests/integration",
            ".ci/test long -Dsurefire.includes=kontiki/integration/**/*Test.java,kontiki/conformance/**/*Test.java",
            ".ci/test long -Dsurefire.includes=%regex[kontiki/e2e/[A-H].*]",
            ".ci/test long -Dsurefire.includes=%regex[kontiki/e2e/[I-R].*]",
            ".ci/test long -Dsurefire.includes=%regex[kontiki/e2e/[S-Z].*]",
            "tests/tools/checks/fuzz 2",
            "tests/tools/checks/coverage",
            "node/distribution/releasing/advisories"
          ]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # The tests need root and Debian 12's packages. They create namespaces, mounts and cgroups.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host
      # containerd cannot create overlay mounts on the container's own overlay file system.
      volumes: [/tmp]
    steps:
      - name: Install basic tools
        run: apt-get update && apt-get install -y --no-remove --no-install-recommends bzip2 ca-certificates curl git maven procps python3
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: '26'
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Trust the checkout and install kubectl
        run: |
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          kubectl=$(tests/tools/installing/conda-program kubernetes-client=1.33 kubectl)
          ln -s "$kubectl" /usr/local/bin/kubectl
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            ~/.cache/kontiki
            ~/.m2/repository
          key: ${{ hashFiles('pom.xml', 'tests/tools/guests/guest*') }}
      - run: node/distribution/launcher/get-maven >>"$GITHUB_PATH"
      - if: matrix.command != '.ci/run'
        run: .ci/install long
      - run: ${{ matrix.command }}
      - if: failure() || matrix.command == 'tests/tools/checks/coverage'
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            **/target/surefire-reports
            **/target/fuzz/found
            target/coverage
            target/e2e
            target/*.log
