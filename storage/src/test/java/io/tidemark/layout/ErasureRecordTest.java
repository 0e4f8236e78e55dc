package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ErasureRecordTest {
    private static final TopicId TOPIC = TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e");
    private static final Bytes HASH = ErasureRecord.hashOf(TOPIC, Bytes.utf8("c-17"));

    @ParameterizedTest
    @CsvSource({
        "erasure-record-partition.txt, PARTITION, '', 0",
        "erasure-record-table.txt, TABLE, invoices, 5",
        "erasure-record-topic.txt, TOPIC, '', 5"
    })
    void recordMatchesGoldenFile(String file, ErasureRecord.Scope scope, String origin, long firstEnd) {
        StoredItemExample golden = StoredItemExample.read(5, file);
        ErasureRecord record = new ErasureRecord(
                1_700_000_000_789L, new TopicName("orders"), TOPIC, HASH, scope, origin, List.of(firstEnd, 9L));

        assertThat(new StoredItemExample(record.key(), record.encode())).isEqualTo(golden);
        assertThat(ErasureRecord.decode(golden.key(), golden.item())).isEqualTo(record);
        assertThatThrownBy(() -> ErasureRecord.decode(golden.key(), golden.with("topic", ItemValue.of("damage"))))
                .isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void linkMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read(5, "erasure-link.txt");
        ErasureLink link = new ErasureLink(1_700_000_000_789L, new PartitionId(TOPIC, 17), 7, 43);

        assertThat(new StoredItemExample(link.key(), link.encode())).isEqualTo(golden);
        assertThat(ErasureLink.decode(golden.key(), golden.item())).isEqualTo(link);
        assertThatThrownBy(() -> ErasureLink.decode(golden.key(), golden.with("topic", ItemValue.of("damage"))))
                .isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void saltedRowRemovalMatchesGoldenFileAndLiesOutsideTheRangeOfRelease0120() {
        StoredItemExample golden = StoredItemExample.read(5, "row-removal-salted.txt");
        RowRemoval removal = new RowRemoval(
                TOPIC, HASH, Optional.of(TOPIC), Optional.of("orders"), 0, List.of(5L, 9L), RowRemoval.DONE, 3);

        assertThat(new StoredItemExample(removal.key(), removal.encode())).isEqualTo(golden);
        assertThat(RowRemoval.decode(TOPIC, golden.item())).isEqualTo(removal);
        assertThat(removal.key().sortKey()).isGreaterThan("#" + TOPIC + "#~").isLessThan("0");
    }
}
