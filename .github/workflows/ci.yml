# What a clean clone must pass.
name: ci

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # The tests expect the packages of Debian 12. Partitions need network namespaces.
    container:
      image: node:26-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v5
        with:
          # Pinned releases are built from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - run: .ci/run
