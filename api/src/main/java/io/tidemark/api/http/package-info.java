/**
 * Reads HTTP requests, and builds the responses. Other packages read and write the content of bodies.
 *
 * <p>To reject a request, throw {@link io.tidemark.api.http.HttpErrorException}.
 * {@link io.tidemark.api.http.HttpApi} turns all exceptions into error responses, and
 * {@link io.tidemark.api.http.HttpErrorConverter} gives Kafka's errors an HTTP status.
 */
@NullMarked
package io.tidemark.api.http;

import org.jspecify.annotations.NullMarked;
