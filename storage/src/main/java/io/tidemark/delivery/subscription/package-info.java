/** Reads and writes subscriptions and their cursors. The package {@code delivery} uses them to deliver records. */
@NullMarked
package io.tidemark.delivery.subscription;

import org.jspecify.annotations.NullMarked;
