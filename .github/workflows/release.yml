# Keeps a pull request with the next versions and changelogs. Once that is merged, publishes the packages to npm.
name: Release

on:
  push:
    branches: [main]

concurrency: release

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      pull-requests: write
      # npm shows from which commit and workflow a package was built.
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm run build
      - uses: changesets/action@v1
        with:
          title: Next release
          commit: Next release
          version: npm run release:version
          publish: node scripts/pnpm.mjs changeset publish
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          # pnpm reads neither NPM_CONFIG_PROVENANCE nor publishConfig.provenance.
          PNPM_CONFIG_PROVENANCE: true
