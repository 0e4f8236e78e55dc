package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every store call fails if the table or bucket does not exist. The error must name the table or bucket.
 */
@NeedsAws
class MissingTableOrBucketIT {
    private static final ItemKey KEY = new ItemKey("p", "s");
    private static final URI ENDPOINT = AwsTestEndpoint.found().orElseThrow();
    private static final AwsStores STORES =
            AwsTestEndpoint.open(AwsTestEndpoint.settings("no-such-table", "no-such-bucket-here", ENDPOINT));

    @AfterAll
    static void close() {
        STORES.close();
    }

    static Stream<Consumer<ItemStore>> itemCalls() {
        return Stream.of(
                items -> items.get(KEY),
                items -> items.query(ItemRangeQuery.ascending("p", "a", "b", 1)),
                items -> items.put(KEY, Item.EMPTY, List.of()),
                items -> items.delete(KEY, List.of()),
                items -> items.update(
                        KEY,
                        ItemUpdate.builder()
                                .set(AttributePath.of("a"), ItemValue.of(1))
                                .build()));
    }

    static Stream<Runnable> objectCalls() {
        return Stream.of(
                () -> STORES.objects().get("o", 0, 1),
                () -> STORES.objects().putIfAbsent("o", Bytes.EMPTY),
                () -> STORES.objects().list("", "", 1),
                () -> STORES.objects().delete(List.of("o")),
                () -> {
                    try (ObjectWriter writer = STORES.objects().write("o")) {
                        writer.append(Bytes.wrap(new byte[S3ObjectWriter.PART_BYTES + 1]));
                    }
                });
    }

    @ParameterizedTest
    @MethodSource("itemCalls")
    void errorContainsNameOfMissingTable(Consumer<ItemStore> call) {
        assertMissing(() -> call.accept(STORES.items()), "no-such-table");
    }

    @ParameterizedTest
    @MethodSource("objectCalls")
    void errorContainsNameOfMissingBucket(Runnable call) {
        assertMissing(call, "no-such-bucket-here");
    }

    @ParameterizedTest
    @MethodSource("itemCalls")
    void errorContainsNameOfTableWithWrongKeySchema(Consumer<ItemStore> call) {
        String table = "tidemark-other-" + UUID.randomUUID();
        AwsTestEndpoint.createTable(ENDPOINT, table, "id", "range");
        try (AwsStores stores = AwsTestEndpoint.open(AwsTestEndpoint.settings(table, "none", ENDPOINT))) {
            assertMissing(() -> call.accept(stores.items()), table);
        }
    }

    private static void assertMissing(Runnable call, String name) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(StoreUnavailableException.class, e -> {
            assertThat(e.kind()).isEqualTo(Kind.MISSING);
            assertThat(e.effect()).isEqualTo(Effect.NONE);
            assertThat(e).hasMessageContaining(name);
        });
    }
}
