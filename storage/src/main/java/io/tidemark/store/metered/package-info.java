/**
 * Counts the requests to the stores, their bytes, and DynamoDB's capacity units. The metered stores forward each call
 * to another store. Metrics show these counts, and tests check them.
 */
@NullMarked
package io.tidemark.store.metered;

import org.jspecify.annotations.NullMarked;
