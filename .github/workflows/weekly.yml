# Runs the full counts of every suite.
name: Weekly
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/suites.yml
    with: { long: true }
