/**
 * The local HTTP server. Event loops receive requests and send responses, and worker threads run Tidemark's Lambda
 * handlers. A slow client occupies no thread, and the memory for large bodies is limited.
 */
@NullMarked
package io.tidemark.server.http;

import org.jspecify.annotations.NullMarked;
