/**
 * Decides when the requests of Kafka clients are flushed, and how long a client pauses. Start at
 * {@link io.tidemark.produce.pacing.FlushSchedule}. Nothing here does I/O, so a wrong decision costs time or money, but
 * never a record.
 *
 * <p>The rules are frozen: add no case for a further kind of client. Such a client can use the topic config
 * {@code tidemark.commit.immediate}, or a shorter commit interval.
 */
@NullMarked
package io.tidemark.produce.pacing;

import org.jspecify.annotations.NullMarked;
