/**
 * Reads HTTP requests from API Gateway events, and builds the responses. Other packages read and write the content of
 * bodies.
 *
 * <p>To reject a request, throw {@link io.tidemark.functions.http.HttpErrorException}.
 * {@link io.tidemark.functions.http.HttpEventDispatcher} turns all exceptions into error responses, and
 * {@link io.tidemark.functions.http.HttpErrorConverter} gives Kafka's errors an HTTP status.
 */
@NullMarked
package io.tidemark.functions.http;

import org.jspecify.annotations.NullMarked;
