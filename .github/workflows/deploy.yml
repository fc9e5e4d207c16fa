# Adds a release to the site, and deploys the site to GitHub Pages. The branch `site` keeps the
# built pages of all releases. See docs/guides/releasing.md.
name: Deploy
on:
  release:
    types: [released]
  workflow_dispatch:
    inputs:
      ref:
        description: The tag or commit of the release to add
        required: true

permissions:
  contents: read

concurrency:
  group: site

env:
  CARGO_TERM_COLOR: always
  CARGO_INCREMENTAL: 0

jobs:
  add:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/rust
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Build the page of the release
        env:
          REF: ${{ inputs.ref || github.sha }}
        run: |
          git worktree add --detach "$RUNNER_TEMP/release" "$REF"
          cd "$RUNNER_TEMP/release"
          cargo xtask build
      - name: Add it to the site
        run: |
          site=$RUNNER_TEMP/site
          if git show-ref --quiet --verify refs/remotes/origin/site; then
            git worktree add -B site "$site" origin/site
          else
            git worktree add --orphan -b site "$site"
          fi
          cargo xtask site "$site" "$RUNNER_TEMP/release"
          cd "$site"
          git config user.name "github-actions[bot]"
          git config user.email "41898282+github-actions[bot]@users.noreply.github.com"
          git add --all
          git diff --cached --quiet || git commit --message "site: add $(git -C "$RUNNER_TEMP/release" describe --always)"
          git push origin site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: ${{ runner.temp }}/site
          # Deploys the branch as it is. The action still leaves out .git.
          include-hidden-files: true

  deploy:
    needs: add
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5
