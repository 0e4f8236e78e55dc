/**
 * The HTTP API without a host. Each handler decodes the request, makes one call to the log, and encodes the reply. The
 * rules of the log and the stored formats are in the module {@code storage}.
 *
 * <p>To read the code, begin with the package {@code route} (all HTTP routes). Then read {@code http} (requests,
 * replies and errors), {@code json} (bodies), {@code logs} (JSON lines and OTLP), and the handlers in this package.
 */
@NullMarked
package io.tidemark.api;

import org.jspecify.annotations.NullMarked;
