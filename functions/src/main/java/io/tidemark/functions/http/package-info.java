/**
 * Reads HTTP requests from API Gateway events, and creates answers and errors. Other packages read and write the
 * content of bodies.
 *
 * <p>If a request cannot be answered, the code throws {@link io.tidemark.functions.http.HttpErrorException}.
 * {@link io.tidemark.functions.http.HttpEventDispatcher} turns all exceptions into answers, and
 * {@link io.tidemark.functions.http.HttpErrorConverter} gives Kafka's errors an HTTP status.
 */
@NullMarked
package io.tidemark.functions.http;

import org.jspecify.annotations.NullMarked;
