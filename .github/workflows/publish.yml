# Builds the tagged commit and publishes it to npm with provenance. Uses trusted publishing, so no token is stored.
# npm can trust a workflow only for a package that exists, so the first version needs the steps in docs/internals/maintaining.md.
name: publish
on:
  release:
    types: [published]

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/ci.yml
    with:
      release: true

  publish:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: read
      id-token: write # provenance, and npm's trusted publishing
    steps:
      - uses: actions/checkout@v4.2.2
      - uses: actions/setup-node@v4.1.0
        with:
          node-version: 26
      - name: Check that tag, package version and changelog match
        run: |
          version=$(node -p "require('./package.json').version")
          test "v$version" = "$GITHUB_REF_NAME"
          grep -q "^## $version" CHANGELOG.md
      # Provenance requires the repository field to name the repository that runs this workflow.
      - run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - run: npm ci --ignore-scripts
      # `prepack` builds from a clean tree and writes dist/sbom.cdx.json.
      - run: npm pack
      - run: node scripts/audit.mjs
      - uses: actions/upload-artifact@v4.4.3
        with:
          name: package
          path: |
            longbow-mesh-*.tgz
            dist/sbom.cdx.json
            THIRD-PARTY.md
      # npm publishes without a token where the package trusts this workflow.
      - run: npm publish ./longbow-mesh-*.tgz --provenance --access public --ignore-scripts --tag "$DIST_TAG"
        env:
          DIST_TAG: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }} # a prerelease, such as v1.0.0-rc.1
