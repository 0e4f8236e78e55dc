package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * The fields that say how far a read or a histogram has come, as {@link RecordPage} describes them. A response that
 * lacks one of them has its default here, so that the same code can page through all kinds of responses.
 */
public interface ReadProgress {
    default Optional<String> nextPageToken() {
        return Optional.empty();
    }

    default boolean caughtUp() {
        return false;
    }

    default Optional<Integer> retryAfterMs() {
        return Optional.empty();
    }

    default Optional<UncomparedData> uncompared() {
        return Optional.empty();
    }

    default List<LostOffsets> lost() {
        return List.of();
    }

    default Optional<String> topicId() {
        return Optional.empty();
    }

    default boolean compacted() {
        return false;
    }

    default Optional<List<EndOffset>> endOffsets() {
        return Optional.empty();
    }

    default List<HeldBackOffsets> heldBack() {
        return List.of();
    }

    default Optional<String> pageToken() {
        return Optional.empty();
    }

    default Optional<Integer> maxParallel() {
        return Optional.empty();
    }

    default Optional<Long> readBytes() {
        return Optional.empty();
    }

    default Optional<String> maxParallelSetting() {
        return Optional.empty();
    }

    default List<SplitData> splits() {
        return List.of();
    }
}
