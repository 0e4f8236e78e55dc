/** Measures what Kafka traffic costs on AWS, with real clients and a real server. See docs/reference/prices.md. */
@NullMarked
package io.tidemark.benchmarks.bill;

import org.jspecify.annotations.NullMarked;
