name: Pins

on:
  schedule:
    - cron: '41 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Fails, and so notifies, while a program that users run is behind.
  pins:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - shell: bash
        run: node scripts/release/check-pins.mjs | tee -a "$GITHUB_STEP_SUMMARY"
