package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemValue;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SmallObjectItemTest {
    private static final String OBJECT_KEY = "data/ae/41hf7yate8yvvzhyftzfyfvzne";

    @Test
    void encodedSmallObjectMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("small-object.txt");
        ItemKey key = SmallObjectItem.key(OBJECT_KEY).orElseThrow();

        assertThat(new StoredItemExample(key, SmallObjectItem.encode(Bytes.utf8("batches"))))
                .isEqualTo(golden);
        assertThat(SmallObjectItem.objectKey(key)).isEqualTo(OBJECT_KEY);
        assertThat(SmallObjectItem.decode(key, golden.item())).isEqualTo(Bytes.utf8("batches"));
    }

    @Test
    void itemWithNewerLayoutVersionIsRejected() {
        StoredItemExample golden = StoredItemExample.read("small-object.txt");
        assertThatThrownBy(() -> SmallObjectItem.decode(
                        golden.key(), golden.with("v", ItemValue.of(ItemFormatVersion.CURRENT + 1))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("object " + OBJECT_KEY + " has layout version");
    }

    @Test
    void onlySmallObjectsHaveAnItemKey() {
        assertThat(SmallObjectItem.key("data/ff/01hf7yate8yvvzhyftzfyfvzqz")).isEmpty();
        assertThat(SmallObjectItem.key("data/ff/other")).isEmpty();
        assertThat(SmallObjectItem.key("segments/41hf7yate8yvvzhyftzfyfvzqz")).isEmpty();
    }

    /** DynamoDB charges one write unit for each 1,024 bytes. */
    @ParameterizedTest
    @CsvSource({"900, 1", "4000, 4"})
    void objectOf900BytesCostsOneWriteUnitAnd4000BytesCostFour(int contentBytes, int writeUnits) {
        ItemKey key = SmallObjectItem.key(OBJECT_KEY.replace("ae", "ff").replace("zne", "zqz"))
                .orElseThrow();

        assertThat(ItemSize.bytes(key, SmallObjectItem.encode(Bytes.wrap(new byte[contentBytes]))))
                .isLessThanOrEqualTo(1_024L * writeUnits);
    }

    @Test
    void listingAKeyRangeQueriesOnlyTheShardsThatOverlapIt() {
        assertThat(SmallObjectItem.between("data/", "data/~", 9)).hasSize(16);
        assertThat(SmallObjectItem.between("", "~", 9)).isEqualTo(SmallObjectItem.between("data/", "data/~", 9));
        assertThat(SmallObjectItem.between("segments/", "segments/~", 9)).isEmpty();
        assertThat(SmallObjectItem.between("a", "b", 9)).isEmpty();
        assertThat(SmallObjectItem.between("data/9c/41", "data/b", 9))
                .isEqualTo(List.of(
                        ItemRangeQuery.ascending("D#9", "9c/41", "9~", 9),
                        ItemRangeQuery.ascending("D#10", "a", "a~", 9),
                        ItemRangeQuery.ascending("D#11", "b", "b", 9)));
    }
}
