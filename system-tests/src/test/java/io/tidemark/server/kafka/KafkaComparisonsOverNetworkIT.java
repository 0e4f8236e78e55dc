package io.tidemark.server.kafka;

import io.tidemark.oracle.NetworkComparisons;

/**
 * Runs {@link NetworkComparisons}. This subclass exists only to start these slow tests early. The build runs tests in
 * reverse alphabetical order, so in their own package they would run last.
 */
class KafkaComparisonsOverNetworkIT extends NetworkComparisons {}
