# The search for new faults. A failure prints the command that repeats it.
name: Soak

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    strategy:
      fail-fast: false
      matrix:
        shard: [1/4, 2/4, 3/4, 4/4]
    runs-on: ubuntu-latest
    timeout-minutes: 360
    # As root on Debian, the tests install the programs that they need, and make network namespaces.
    container:
      image: node:26-bookworm
      options: --init --privileged --shm-size 1g
    steps:
      - uses: actions/checkout@v7
        with:
          # test/released builds earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
      - run: npm run soak -- --minutes=240 --shard=${{ matrix.shard }}
