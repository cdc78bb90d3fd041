# GitHub disables a file with a schedule after 60 days without activity, so this one has nothing else.
name: Nightly
on:
  schedule:
    - cron: "17 3 * * *"
permissions:
  contents: read

jobs:
  exhaustive:
    uses: ./.github/workflows/ci.yml
    with:
      exhaustive: true

  govulncheck:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: stable # the standard library is checked too
      - run: .ci/run govulncheck
