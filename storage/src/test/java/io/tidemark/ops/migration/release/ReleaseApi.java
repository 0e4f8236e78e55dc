package io.tidemark.ops.migration.release;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What {@link SampleWriter} and {@link Answers} need from a release. It uses only types of the JDK, so that one program
 * runs on every release. A refused request throws.
 */
public interface ReleaseApi {

    record Producer(long id, short epoch) {}

    /**
     * The answer to a fetch.
     *
     * @param offsets log start, last stable offset and high watermark, as a text
     * @param aborted producer id and first offset of each aborted transaction, as texts
     */
    record Batches(String offsets, List<byte[]> batches, List<String> aborted, long nextOffset) {}

    void createTopic(String topic, int partitions, Map<String, String> configs);

    void deleteTopic(String topic);

    void deleteRecords(String topic, int partition, long beforeOffset);

    /** Returns the base offset of the batch. */
    long produce(Optional<String> transactionalId, String topic, int partition, byte[] batch);

    Producer initProducer(Optional<String> transactionalId);

    void endTransaction(String transactionalId, Producer producer, boolean commits);

    /** Runs these steps for one minute on these topics. Without both, it is a scheduled run. */
    void maintain(List<String> steps, List<String> topics);

    /** Returns the number of partitions of each topic. */
    Map<String, Integer> topics();

    /** Returns the id of the topic, when it was created, and the configs that were set. */
    String describeTopic(String topic);

    /** Returns the value of each config, also of those that were not set. */
    Map<String, String> configs(String topic);

    Batches fetch(String topic, int partition, long offset, boolean committedOnly);

    /** Returns offset and timestamp of the match; -1 for each that is missing. */
    List<Long> lookUp(String topic, int partition, long timestamp, boolean committedOnly);

    /** Describes each transactional id. */
    List<String> transactions();

    /** Describes each subscription of the topic, with its progress. */
    List<String> subscriptions(String topic);
}
