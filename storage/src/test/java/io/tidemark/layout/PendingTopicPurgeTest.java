package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.PendingTopicPurge.Cause;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class PendingTopicPurgeTest {
    private static final PendingTopicPurge CREATING = new PendingTopicPurge(
            TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"),
            new TopicName("a.b_c"),
            3,
            Cause.CREATING,
            Instant.ofEpochMilli(1_700_000_000_123L));

    private static final PendingTopicPurge DELETING = new PendingTopicPurge(
            TopicId.parse("7c9e6679-7425-40de-944b-e07fc1f90ae7"),
            new TopicName("orders"),
            1_000,
            Cause.DELETING,
            Instant.ofEpochMilli(1_700_000_000_789L));

    private static final PendingTopicPurge PURGED = DELETING.purgedAt(Instant.ofEpochMilli(1_700_000_003_789L));

    @Test
    void encodedItemsMatchGoldenFiles() {
        assertThat(encoded(PURGED)).isEqualTo(StoredItemExample.read("purge-purged.txt"));
        assertThat(encoded(CREATING)).isEqualTo(StoredItemExample.read("purge-creating.txt"));
        assertThat(encoded(DELETING)).isEqualTo(StoredItemExample.read("purge-deleting.txt"));
    }

    @Test
    void itemsInGoldenFilesAreDecoded() {
        assertThat(decoded(StoredItemExample.read("purge-purged.txt"))).isEqualTo(PURGED);
        assertThat(decoded(StoredItemExample.read("purge-creating.txt"))).isEqualTo(CREATING);
        assertThat(decoded(StoredItemExample.read("purge-deleting.txt"))).isEqualTo(DELETING);
    }

    @Test
    void rangeQueryIncludesTheKeyOfEveryPendingPurge() {
        ItemRangeQuery range = PendingTopicPurge.range(5);

        assertThat(PendingTopicPurge.key(CREATING.topic()).partitionKey()).isEqualTo(range.partition());
        assertThat(PendingTopicPurge.key(CREATING.topic()).sortKey()).isBetween(range.from(), range.to());
        assertThat(PendingTopicPurge.key(TopicId.parse("ffffffff-ffff-ffff-ffff-ffffffffffff"))
                        .sortKey())
                .isBetween(range.from(), range.to());
    }

    @Test
    void decodingRejectsUnknownFormatVersionOrReasonForCleanup() {
        StoredItemExample golden = StoredItemExample.read("purge-creating.txt");

        assertThatThrownBy(() -> PendingTopicPurge.decode(
                        golden.key(), golden.with("v", ItemValue.of(ItemFormatVersion.CURRENT + 1))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("has layout version 3");
        assertThatThrownBy(() -> PendingTopicPurge.decode(golden.key(), golden.with("cause", ItemValue.of("whim"))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("cause");
    }

    private static StoredItemExample encoded(PendingTopicPurge entry) {
        return new StoredItemExample(PendingTopicPurge.key(entry.topic()), entry.encode());
    }

    private static PendingTopicPurge decoded(StoredItemExample golden) {
        return PendingTopicPurge.decode(golden.key(), golden.item());
    }
}
