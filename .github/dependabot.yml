version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # The server uses internal classes of Kafka, so each update of Kafka needs its own review.
      kafka:
        patterns: ["org.apache.kafka:*"]
      others:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/tools]
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directories: [/, /functions]
    schedule:
      interval: monthly
  - package-ecosystem: npm
    directory: /clients/typescript
    schedule:
      interval: weekly
    # The clients are libraries, so their users must be able to keep older versions.
    versioning-strategy: increase-if-necessary
  - package-ecosystem: pip
    directory: /clients/python
    schedule:
      interval: weekly
    versioning-strategy: increase-if-necessary
