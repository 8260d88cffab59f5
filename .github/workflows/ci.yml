name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  # The steps of .ci/run, with the whole gate in shards.
  test:
    name: ${{ matrix.run }}
    strategy:
      fail-fast: false
      matrix:
        run:
          - npm run test:all -- --shard=1/4
          - npm run test:all -- --shard=2/4
          - npm run test:all -- --shard=3/4
          - npm run test:all -- --shard=4/4
          - npm run check && npm run site
          - npm test -- --coverage
    runs-on: ubuntu-latest
    timeout-minutes: 60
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
      - run: ${{ matrix.run }}
      - if: contains(matrix.run, '--coverage')
        run: sed 's/^/    /' coverage/summary.txt >>"$GITHUB_STEP_SUMMARY"
      - if: contains(matrix.run, '--coverage')
        uses: actions/upload-artifact@v7
        with:
          name: coverage
          path: coverage

  # Fails while a dependency in the lock file has a known vulnerability that is rated high or critical.
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: npm audit --audit-level=high

  # `npm start` and the packed command, from a bare clone as Git for Windows makes it, in a path with a space.
  first-try:
    name: first try (${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest, ubuntu-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - run: git config --global core.autocrlf true
      - uses: actions/checkout@v7
        with:
          path: my clone
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm install -g npm@latest
      - run: npm run test:first-try
        working-directory: my clone
