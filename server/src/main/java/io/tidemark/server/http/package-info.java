/**
 * The HTTP server. Event loops receive requests and send responses, and worker threads run the functions. A slow client
 * occupies no thread, and the memory for large bodies is limited.
 */
@NullMarked
package io.tidemark.server.http;

import org.jspecify.annotations.NullMarked;
