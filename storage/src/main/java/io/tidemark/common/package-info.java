/** Values that all packages use: immutable bytes, results with Kafka's errors, and request deadlines. */
@NullMarked
package io.tidemark.common;

import org.jspecify.annotations.NullMarked;
