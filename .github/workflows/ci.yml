name: CI

on:
  pull_request:
  # release.yml calls it for every push to main.
  workflow_call:
  # Finds a release of Node.js that breaks something, also while nobody pushes.
  schedule:
    - cron: "17 4 * * 1"

permissions:
  contents: read

jobs:
  test:
    name: Node.js ${{ matrix.node }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        # Private parts of Node.js change in any release, so the newest one is tested too.
        node: [20, 22, 24, 26, latest]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
          check-latest: true
      - name: Install what the tests compare with
        run: |
          sudo apt-get update
          sudo apt-get install --yes redis-server lua5.1
      - name: Check, and run both tiers of tests
        # The image has conda, which installs Redis 8 and Valkey 9 for the tests, but not on the path.
        run: PATH="$PATH:$CONDA/bin" .ci/run

  site:
    name: Site
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      # Below a path, so that a link that ignores the base is found.
      - run: npm run site -- --base /slotmesh/
