# Runs the full counts of every suite. This workflow is linted, and has not run yet.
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
