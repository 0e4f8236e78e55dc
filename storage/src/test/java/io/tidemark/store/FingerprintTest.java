package io.tidemark.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A copy notices a change of its source only by this hash. */
final class FingerprintTest {
    private static long of(ItemWithKey... entries) {
        Fingerprint fingerprint = new Fingerprint();
        fingerprint.add(List.of(entries));
        return fingerprint.value();
    }

    private static ItemWithKey entry(String partitionKey, String sortKey, ItemValue value) {
        return new ItemWithKey(new ItemKey(partitionKey, sortKey), new Item(Map.of("a", value)));
    }

    private static ItemValue list(ItemValue... values) {
        return new ItemValue.Sequence(List.of(values));
    }

    private static ItemValue map(String name, ItemValue value) {
        return new ItemValue.Dictionary(Map.of(name, value));
    }

    @Test
    void eachPartOfAKeyCounts() {
        ItemValue one = ItemValue.of(1);

        assertThat(Stream.of(entry("a", "bc", one), entry("x", "bc", one), entry("a", "xc", one), entry("ab", "c", one))
                        .map(FingerprintTest::of))
                .doesNotHaveDuplicates();
    }

    @Test
    void eachPartOfAValueCounts() {
        ItemValue one = ItemValue.of(1);
        ItemValue two = ItemValue.of(2);
        Stream<ItemValue> values = Stream.of(
                one,
                two,
                ItemValue.of("a"),
                ItemValue.of("b"),
                ItemValue.of(Bytes.utf8("c")),
                ItemValue.of(Bytes.utf8("d")),
                list(one),
                list(two),
                list(one, two),
                list(two, one),
                list(list(one), two),
                list(list(one, two)),
                map("a", one),
                map("a", two),
                map("b", one),
                new ItemValue.Dictionary(Map.of("a", map("a", one), "b", two)),
                map("a", new ItemValue.Dictionary(Map.of("a", one, "b", two))));

        assertThat(values.map(value -> of(entry("a", "b", value)))).doesNotHaveDuplicates();
    }

    @Test
    void orderOfTheItemsDoesNotCount() {
        ItemWithKey first = entry("a", "b", ItemValue.of(1));
        ItemWithKey second = entry("a", "c", ItemValue.of(2));

        assertThat(of(first, second)).isEqualTo(of(second, first)).isNotEqualTo(of(first));
    }
}
