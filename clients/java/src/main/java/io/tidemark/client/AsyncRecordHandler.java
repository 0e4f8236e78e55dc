package io.tidemark.client;

import java.util.concurrent.Future;

/** Starts handling one record of a queue. The returned future reports the outcome. */
@FunctionalInterface
public interface AsyncRecordHandler {
    Future<?> handle(TopicRecord record) throws Exception;
}
