/**
 * Local stand-in for API Gateway and Lambda. Converts HTTP requests to events, invokes the functions, and converts
 * their results to HTTP responses.
 */
@NullMarked
package io.tidemark.server.lambda;

import org.jspecify.annotations.NullMarked;
