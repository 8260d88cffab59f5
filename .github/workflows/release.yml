# What the repository needs first is in docs/contributing/releases.md.
name: Release

on:
  push:
    tags: ['v[0-9]*']

concurrency: release

env:
  IMAGE_REGISTRY: ${{ vars.IMAGE_REGISTRY }}

permissions:
  contents: read

jobs:
  # The whole gate, once, on the tag's commit. Every other job needs it.
  test:
    uses: ./.github/workflows/ci.yml

  # npm trusts this file by its name, so no token is stored. The other parts wait for this one: a
  # mistake in that setup then publishes nothing.
  npm:
    needs: test
    runs-on: ubuntu-latest
    permissions: { contents: read, id-token: write }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - id: npm
        run: echo "registry=$(npm config get registry)" >> "$GITHUB_OUTPUT"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
          registry-url: ${{ steps.npm.outputs.registry }}
      - run: npm ci
      - run: node scripts/release/main.mjs npm --publish --gate-passed="$GITHUB_SHA"

  archives:
    needs: npm
    runs-on: ubuntu-latest
    permissions: { contents: write }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci
      - run: node scripts/release/main.mjs archives --publish --gate-passed="$GITHUB_SHA"
        env:
          GH_TOKEN: ${{ github.token }}

  images:
    needs: npm
    runs-on: ubuntu-latest
    permissions: { contents: read, packages: write }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      # Helm falls back to Docker's credentials.
      - uses: docker/login-action@v4
        with:
          registry: ${{ vars.IMAGE_REGISTRY }}
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - run: node scripts/release/main.mjs images --publish --gate-passed="$GITHUB_SHA"
      - run: node scripts/release/main.mjs chart --publish --gate-passed="$GITHUB_SHA"

  docs:
    needs: npm
    # A preview, such as v1.0.0-rc.1, leaves the site as it is.
    if: ${{ !contains(github.ref_name, '-') }}
    runs-on: ubuntu-latest
    permissions: { contents: read, pages: write, id-token: write }
    environment:
      name: github-pages
      url: ${{ steps.site.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - id: pages
        uses: actions/configure-pages@v6
      - run: node scripts/release/main.mjs docs --publish --gate-passed="$GITHUB_SHA"
        env:
          SITE_BASE: ${{ steps.pages.outputs.base_path }}/
      - uses: actions/upload-pages-artifact@v5
        with: { path: site/dist }
      - id: site
        uses: actions/deploy-pages@v5
