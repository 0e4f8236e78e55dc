package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ErasureRecordTest {
    private static final TopicId TOPIC = TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e");
    private static final Bytes HASH = ErasureRecord.hashOf(TOPIC, Bytes.utf8("c-17"));

    @Test
    void recordOfAPartitionMatchesGoldenFile() {
        assertMatches(new ErasureRecord.InPartition(17, 43, 7), "erasure-record-partition.txt");
    }

    @Test
    void recordOfATableMatchesGoldenFile() {
        assertMatches(new ErasureRecord.InTable("orders", List.of(5L, 9L)), "erasure-record-table.txt");
    }

    private static void assertMatches(ErasureRecord.Scope scope, String file) {
        StoredItemExample golden = StoredItemExample.read(5, file);
        ErasureRecord record = new ErasureRecord(1_700_000_000_789L, TOPIC, HASH, scope);

        assertThat(new StoredItemExample(record.key(), record.encode())).isEqualTo(golden);
        assertThat(ErasureRecord.decode(golden.key(), golden.item())).isEqualTo(record);
        assertThatThrownBy(() -> ErasureRecord.decode(golden.key(), golden.with("topic", ItemValue.of("damage"))))
                .isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void saltedRowRemovalMatchesGoldenFileAndLiesOutsideTheRangeOfRelease0120() {
        StoredItemExample golden = StoredItemExample.read(5, "row-removal-salted.txt");
        RowRemoval removal =
                new RowRemoval(TOPIC, HASH, true, Optional.of("orders"), 0, List.of(5L, 9L), RowRemoval.DONE, 3);

        assertThat(new StoredItemExample(removal.key(), removal.encode())).isEqualTo(golden);
        assertThat(RowRemoval.decode(TOPIC, golden.item())).isEqualTo(removal);
        assertThat(removal.key().sortKey()).isGreaterThan("#" + TOPIC + "#~").isLessThan("0");
    }
}
