package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ObjectId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ReferencedObjectIdsTest {
    private final Random random = new Random(21);

    @Test
    void onlyAddedIdsCountAsReferenced() {
        ReferencedObjectIds marks = new ReferencedObjectIds(10_000, 0, ObjectId.PREFIX_COUNT);
        List<ObjectId> marked = ids(5_000);
        marked.forEach(marks::add);

        assertThat(marked).isNotEmpty().allMatch(marks::contains);
        assertThat(ids(5_000)).noneMatch(marks::contains);
        assertThat(marks.toPrefix()).isEqualTo(ObjectId.PREFIX_COUNT);
    }

    @Test
    void addingTheSameIdsManyTimesDoesNotFillTheSet() {
        ReferencedObjectIds marks = new ReferencedObjectIds(4, 0, ObjectId.PREFIX_COUNT);
        List<ObjectId> three = ids(3);
        for (int i = 0; i < 100; i++) {
            three.forEach(marks::add);
        }

        assertThat(marks.toPrefix()).isEqualTo(ObjectId.PREFIX_COUNT);
        assertThat(three).allMatch(marks::contains);
    }

    @Test
    void fullSetDropsTheIdsOfItsHighestKeyPrefixes() {
        ReferencedObjectIds marks = new ReferencedObjectIds(1_000, 0, ObjectId.PREFIX_COUNT);
        List<ObjectId> marked = ids(5_000);
        marked.forEach(marks::add);

        assertThat(marks.toPrefix()).isBetween(1, ObjectId.PREFIX_COUNT / 4);
        assertThat(marked).isNotEmpty().allMatch(id -> marks.covers(id) == (id.prefixNumber() < marks.toPrefix()));
        assertThat(marked.stream().filter(marks::covers)).isNotEmpty().allMatch(marks::contains);
    }

    @Test
    void setTracksOnlyObjectsWhoseKeyPrefixIsInItsRange() {
        ReferencedObjectIds marks = new ReferencedObjectIds(10, 3, 5);
        for (int prefixNumber = 2; prefixNumber <= 5; prefixNumber++) {
            marks.add(withPrefix(prefixNumber));
        }

        assertThat(marks.covers(withPrefix(2))).isFalse();
        assertThat(marks.covers(withPrefix(3))).isTrue();
        assertThat(marks.covers(withPrefix(4))).isTrue();
        assertThat(marks.covers(withPrefix(5))).isFalse();
        assertThat(marks.contains(withPrefix(4))).isTrue();
    }

    @Test
    void addFailsIfTooManyObjectsShareOneS3KeyPrefix() {
        ReferencedObjectIds marks = new ReferencedObjectIds(100, 7, 8);
        for (int i = 0; i < 100; i++) {
            marks.add(withPrefix(7, i));
        }

        assertThatThrownBy(() -> marks.add(withPrefix(7, 100)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("more than 100");
    }

    private List<ObjectId> ids(int count) {
        List<ObjectId> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(ObjectId.create(Instant.ofEpochMilli(i), random));
        }
        return ids;
    }

    private static ObjectId withPrefix(int prefixNumber) {
        return withPrefix(prefixNumber, 0);
    }

    private static ObjectId withPrefix(int prefixNumber, int number) {
        ByteBuffer bytes =
                ByteBuffer.allocate(ObjectId.SIZE_BYTES).putLong(1).putLong((long) number << 8 | prefixNumber);
        return new ObjectId(Bytes.copyOf(bytes.flip()));
    }
}
