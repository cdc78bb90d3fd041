name: CI
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call: # from nightly.yml, since a schedule here would end these triggers too
    inputs:
      exhaustive:
        type: boolean
        required: true
permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # .ci/run installs packages of Debian 12, as root. The tests kill processes, which init must reap.
    container:
      image: buildpack-deps:bookworm
      options: --init
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the steps api and compare read the commits of the releases
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false # every test runs again
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - run: git config --system safe.directory "$GITHUB_WORKSPACE" # the runner's user owns it
      - run: .ci/run
        if: ${{ !inputs.exhaustive }}
      - run: .ci/run exhaustive
        if: inputs.exhaustive
