/** Turns the requests of log shippers into records: JSON lines, and the OpenTelemetry protocol (OTLP). */
@NullMarked
package io.tidemark.api.logs;

import org.jspecify.annotations.NullMarked;
