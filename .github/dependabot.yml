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
