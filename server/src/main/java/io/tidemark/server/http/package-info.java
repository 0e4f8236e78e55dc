/**
 * The HTTP port. Event loops receive requests and send responses, and worker threads run the API. A slow client and a
 * request that waits for records occupy no thread. {@link io.tidemark.server.http.HttpCapacity} limits the memory.
 */
@NullMarked
package io.tidemark.server.http;

import org.jspecify.annotations.NullMarked;
