name: Pins

on:
  schedule:
    - cron: '41 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Fails, and so notifies, while a pinned program, library or action is behind.
  pins:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - shell: bash
        run: node scripts/release/check-pins.ts | tee -a "$GITHUB_STEP_SUMMARY"
