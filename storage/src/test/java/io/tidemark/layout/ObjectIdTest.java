package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ObjectIdTest {
    private static final ObjectId ID = new ObjectId(StoredItemExample.bytes("018bcfe569c8f6f7f8f9fafbfcfdfeff"));

    @Test
    void objectKeyConsistsOfHexPrefixAndUlid() {
        assertThat(ID.timeMs()).isEqualTo(1_700_000_000_456L);
        assertThat(ID.ulid()).isEqualTo("01hf7yate8yvvzhyftzfyfvzqz");
        assertThat(ID.objectKey()).isEqualTo("data/ff/01hf7yate8yvvzhyftzfyfvzqz");
    }

    @Test
    void newObjectIdConsistsOfTimeAndRandomBytes() {
        Instant now = Instant.ofEpochMilli(1_700_000_000_789L);
        byte[] expected = new byte[10];
        new Random(3).nextBytes(expected);

        ObjectId id = ObjectId.create(now, new Random(3));

        assertThat(id.timeMs()).isEqualTo(1_700_000_000_789L);
        assertThat(id.bytes().slice(6, 10)).isEqualTo(Bytes.wrap(expected));
    }

    @Test
    void objectIdShowsWhetherTheObjectIsSmall() {
        ObjectId small = ID.forSize(SmallObjectItem.MAX_SIZE_BYTES);

        assertThat(small.bytes()).isEqualTo(StoredItemExample.bytes("818bcfe569c8f6f7f8f9fafbfcfdfeff"));
        assertThat(small.isSmall()).isTrue();
        assertThat(small.timeMs()).isEqualTo(1_700_000_000_456L);
        assertThat(small.prefixNumber()).isEqualTo(ID.prefixNumber());
        assertThat(small.objectKey()).isEqualTo("data/ff/41hf7yate8yvvzhyftzfyfvzqz");
        assertThat(ObjectId.ofKey(small.objectKey())).contains(small);
        assertThat(ID.isSmall()).isFalse();
        assertThat(ID.forSize(SmallObjectItem.MAX_SIZE_BYTES + 1)).isEqualTo(ID);
    }

    @Test
    void objectIdsAreSortedByTimeAsTextAndAsBytes() {
        Random random = new Random(SeededTestRunner.firstSeed(11));
        List<ObjectId> ids = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            ids.add(ObjectId.create(Instant.ofEpochMilli(random.nextLong() >>> (17 + random.nextInt(40))), random));
        }

        List<ObjectId> byText =
                ids.stream().sorted(Comparator.comparing(ObjectId::ulid)).toList();

        assertThat(byText).isSortedAccordingTo(Comparator.comparing(ObjectId::bytes));
        assertThat(byText).isSortedAccordingTo(Comparator.comparingLong(ObjectId::timeMs));
        assertThat(ids.stream().map(ObjectId::ulid)).doesNotHaveDuplicates().allMatch(text -> text.length() == 26);
    }

    @Test
    void objectIdCanBeReadFromTheObjectKey() {
        Random random = new Random(SeededTestRunner.firstSeed(13));
        for (int i = 0; i < 1_000; i++) {
            ObjectId id = ObjectId.create(Instant.ofEpochMilli(random.nextLong() >>> 16), random);
            assertThat(ObjectId.parse(id.ulid())).contains(id);
            assertThat(ObjectId.ofKey(id.objectKey())).contains(id);
            assertThat(id.objectKey()).startsWith(ObjectId.keyPrefix(id.prefixNumber()) + "/");
        }
        PartitionId partition = new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), 17);
        assertThat(LogSegment.objectOfKey(LogSegment.objectKey(partition, ID, 5, SegmentCompression.ZSTD)))
                .contains(ID);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "data/fe/01hf7yate8yvvzhyftzfyfvzqz",
                "data/ff/01hf7yate8yvvzhyftzfyfvzq",
                "data/ff/01hf7yate8yvvzhyftzfyfvzqzz",
                "data/ff/01hf7yate8yvvzhyftzfyfvzqu",
                "data/ff/01HF7YATE8YVVZHYFTZFYFVZQZ",
                "data/ff/81hf7yate8yvvzhyftzfyfvzqz",
                "other/ff/01hf7yate8yvvzhyftzfyfvzqz",
                "data/ff/x/01hf7yate8yvvzhyftzfyfvzqz"
            })
    void invalidObjectKeyYieldsNoObjectId(String key) {
        assertThat(ObjectId.ofKey(key)).isEmpty();
        assertThat(LogSegment.objectOfKey(key)).isEmpty();
    }

    @Test
    void objectIdWithoutExactly16BytesIsRejected() {
        assertThatThrownBy(() -> new ObjectId(ID.bytes().slice(0, 15))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() ->
                        new ObjectId(Bytes.concat(List.of(ID.bytes(), ID.bytes().slice(0, 1)))))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
