package io.tidemark.client;

import java.util.concurrent.Future;

/** Begins to handle one record of a queue. The future tells how that has ended. */
@FunctionalInterface
public interface AsyncRecordHandler {
    Future<?> handle(TopicRecord record) throws Exception;
}
