package io.tidemark.client;

import java.io.Serializable;

/**
 * Handles one record of a queue or a subscription, and returns when that is done. An exception means that it has failed.
 *
 * <p>Nothing is serialized. It is {@link Serializable} only because released types stay as they are.
 */
@FunctionalInterface
public interface RecordHandler extends Serializable {
    void handle(TopicRecord record) throws Exception;
}
