/**
 * Compares Tidemark's responses with those of a model of Kafka. The package of the same name in {@code system-tests}
 * compares both with a real broker.
 */
@NullMarked
package io.tidemark.oracle;

import org.jspecify.annotations.NullMarked;
