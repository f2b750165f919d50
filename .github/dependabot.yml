# The Go modules in conformance/upstream are left out. They move with the Kubernetes release that Berth follows; see CONTRIBUTING.md.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /.ci/format]
    schedule: {interval: weekly}
    groups:
      minor-and-patch:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
  - package-ecosystem: docker
    directory: /packaging/distribution
    schedule: {interval: monthly}
