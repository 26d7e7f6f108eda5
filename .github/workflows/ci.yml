# Runs .ci/run on Debian 12 with each supported Node.js version.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90 # above the limits in .ci/run, which name the suite that hangs
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
    container:
      image: node:${{ matrix.node }}-bookworm
      options: --privileged # network namespaces
    steps:
      - uses: actions/checkout@v4.2.2
        with:
          fetch-depth: 0 # earlier releases are built from the history
      - uses: actions/setup-go@v5.5.0
        with:
          go-version-file: test/interop/peers/go.mod
          cache: false
      - run: .ci/run
