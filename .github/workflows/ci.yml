name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # As root on Debian, the tests install the programs that they need, and make network namespaces.
    container:
      image: node:26-bookworm
      options: --init --privileged --shm-size 1g
    steps:
      - uses: actions/checkout@v5
        with:
          # test/released builds earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
      # Enough minutes for every scenario.
      - run: .ci/run 110
