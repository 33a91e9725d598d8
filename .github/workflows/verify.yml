# The full plan of `quorate verify`, in shards. cli/README.md explains it.
name: verify

on:
  workflow_dispatch:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  # Every job installs the same tarball, because --merge refuses shards of another build.
  pack:
    runs-on: ubuntu-latest
    outputs:
      peers: ${{ steps.peers.outputs.packages }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm ci
      - run: npm pack
      - id: peers
        run: |
          z3=$(node -p 'require("./package.json").devDependencies["z3-solver"]')
          fc=$(node -p 'require("./package.json").devDependencies["fast-check"]')
          echo "packages=z3-solver@$z3 fast-check@$fc" >> "$GITHUB_OUTPUT"
      - uses: actions/upload-artifact@v4
        with:
          name: package
          path: quorate-*.tgz

  shard:
    needs: pack
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/download-artifact@v5
        with:
          name: package
      - run: npm init --yes && npm install ./quorate-*.tgz ${{ needs.pack.outputs.peers }}
      - run: npx quorate verify --full --shard ${{ matrix.shard }}/${{ strategy.job-total }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: shard-${{ matrix.shard }}
          path: quorate-report
          overwrite: true

  # Also after a shard has failed: the report then says why.
  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/download-artifact@v5
        with:
          name: package
      - uses: actions/download-artifact@v5
        with:
          pattern: shard-*
          merge-multiple: true
          path: quorate-report
      - run: npm init --yes && npm install ./quorate-*.tgz
      - run: npx quorate verify --merge quorate-report/shard-*.json
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: report
          path: quorate-report
          overwrite: true
