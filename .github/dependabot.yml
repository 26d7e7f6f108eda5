# Proposes minor and patch versions once a week, because users cannot update the packages that the agent bundles.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # One pull request for all, since each runs the whole CI.
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      - dependency-name: "*"
        update-types: ["version-update:semver-major"]
      # package.json holds these at one minor version, with `~`.
      - dependency-name: rolldown
        update-types: ["version-update:semver-minor"]
      - dependency-name: svelte
        update-types: ["version-update:semver-minor"]
      - dependency-name: typescript
        update-types: ["version-update:semver-minor"]
