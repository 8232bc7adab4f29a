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
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (github.event_name == 'push' || github.event_name == 'pull_request') && 75 || 360 }}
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
          kubectl=$(.ci/conda-program kubernetes-client=1.33 kubectl)
          ln -s "$kubectl" /usr/local/bin/kubectl
      - if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/full
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: |
            **/target/surefire-reports
            target/e2e
