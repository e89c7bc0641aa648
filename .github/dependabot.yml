version: 2
updates:
  - package-ecosystem: github-actions
    directories: ["/", "/.github/actions/*"]
    schedule: { interval: monthly }
    groups:
      actions: { patterns: ["*"] }
  - package-ecosystem: maven
    directory: /
    schedule: { interval: monthly }
    cooldown: { default-days: 14 } # A faulty version is mostly replaced by then. Security updates do not wait.
    ignore:
      - dependency-name: "dev.steppe:*" # Earlier releases are named on purpose.
    groups:
      compatible: { update-types: [minor, patch] }
