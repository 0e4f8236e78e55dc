/** Retries store calls after throttling, an outage or a conflicting write. */
@NullMarked
package io.tidemark.store.retry;

import org.jspecify.annotations.NullMarked;
