package io.tidemark.server.kafka;

import io.tidemark.oracle.NetworkComparisons;

/**
 * Runs the tests that compare the Kafka port with a real broker. They are slow, and the build starts this package
 * early. In the package {@code oracle} they would run last, while the other cores are idle.
 */
class KafkaComparisonsOverNetworkIT extends NetworkComparisons {}
