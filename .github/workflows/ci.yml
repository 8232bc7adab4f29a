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
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - run: mvn --batch-mode verify

  # Each commit gets one job with .ci/run. The weekly run gets one for each suite.
  plan:
    runs-on: ubuntu-24.04
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: '25'
      - id: list
        shell: bash
        run: |
          case $GITHUB_EVENT_NAME in
            push | pull_request) commands='["run"]' ;;
            *) commands=$(.ci/full --list | jq -Rcn '[inputs | "full " + .]') ;;
          esac
          echo "commands=$commands" >>"$GITHUB_OUTPUT"

  test:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.plan.outputs.commands) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    # The tests need root and Debian 12's packages. They create namespaces, mounts and cgroups.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host
      # containerd cannot create overlay mounts on the container's own overlay file system.
      volumes: [/tmp]
    steps:
      - name: Install basic tools
        run: apt-get update && apt-get install -y --no-remove --no-install-recommends bzip2 ca-certificates curl git procps python3
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The API check and the upgrade test build earlier releases.
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/setup-node@v4
        with:
          node-version: '22'
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Trust the checkout and install kubectl
        run: |
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          kubectl=$(.ci/installing/conda-program kubernetes-client=1.33 kubectl)
          ln -s "$kubectl" /usr/local/bin/kubectl
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/kontiki
            ~/.m2/repository
          key: ${{ hashFiles('pom.xml', '.ci/releasing/api', '.ci/guests/guest*') }}
      - run: .ci/${{ matrix.command }}
        env:
          BASE: ${{ github.event_name == 'push' && github.event.before || '' }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            **/target/surefire-reports
            target/e2e
            target/*.log
