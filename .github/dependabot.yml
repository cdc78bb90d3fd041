version: 2
updates:
  # These modules require the main one, so they must change together.
  - package-ecosystem: gomod
    directories:
      - /
      - /engine/internal/peers
      - /engine/internal/raft/etcd
      - /sql/sqlite
      - /repl/stores
    schedule:
      interval: weekly
    groups:
      libraries:
        group-by: dependency-name

  - package-ecosystem: gomod
    directory: /.ci
    schedule:
      interval: weekly
    allow:
      - dependency-type: all # go.mod marks the tools as indirect
    groups:
      tools:
        patterns: ["*"]

  - package-ecosystem: npm
    directories:
      - /internal/server/frameworks/testdata/node
      - /internal/web/page
    schedule:
      interval: weekly
    ignore:
      # The types follow the version of Node.js in workflows/ci.yml.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
    groups:
      npm:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
