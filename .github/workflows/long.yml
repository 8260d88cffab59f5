name: Long run

on:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      # A machine for each part, because GitHub ends a job after six hours.
      matrix:
        part: [alone, waiting, others, simulator]
    runs-on: ubuntu-latest
    timeout-minutes: 360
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
      - run: npm run test:long -- --part=${{ matrix.part }}
