package io.tidemark.store.aws;

import static io.tidemark.store.ItemCondition.absent;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ConditionalWriteResult.ConditionFailed;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemStoreContract;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.EmbeddedStore;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;

/** Runs the contract on a table that never sends the item with a failed condition. */
final class EmulatedItemStoreTest extends ItemStoreContract {
    private static final Optional<URI> EMULATOR = Optional.of(URI.create("http://emulator.invalid"));
    private static final ItemKey KEY = new ItemKey("p", "s");
    private static final Item FIRST = new Item(Map.of("v", ItemValue.of(1)));
    private static final Item SECOND = new Item(Map.of("v", ItemValue.of(2)));
    private static final List<ItemCondition> IS_NEW = List.of(absent(AttributePath.of("v")));

    @AutoClose
    private final EmbeddedStore store = EmbeddedStore.inMemory();

    private final AtomicInteger reads = new AtomicInteger();
    private final ItemStore items = EmulatedItemStore.unlessOnAws(new Silent(), EMULATOR);
    private Runnable beforeRead = () -> {};
    private Runnable afterRead = () -> {};

    @Override
    public ItemStore items() {
        return items;
    }

    @Test
    void appliedWriteReadsNothingAndFailedWriteReadsOnce() {
        items.put(KEY, FIRST, IS_NEW);
        assertThat(reads).hasValue(0);

        assertThat(items.put(KEY, SECOND, IS_NEW)).isEqualTo(new ConditionFailed<>(Optional.of(FIRST)));
        assertThat(reads).hasValue(1);
    }

    @Test
    void writeIsSentAgainIfTheItemIsDeletedBeforeItIsRead() {
        items.put(KEY, FIRST, IS_NEW);
        beforeRead = () -> store.items().delete(KEY, List.of());

        assertThat(items.put(KEY, SECOND, IS_NEW)).isEqualTo(new ConditionalWriteResult.Applied<>(SECOND));
        assertThat(store.items().get(KEY)).contains(SECOND);
    }

    @Test
    void writeThatAlwaysLosesFailsWithoutAnEffect() {
        items.put(KEY, FIRST, IS_NEW);
        beforeRead = () -> store.items().delete(KEY, List.of());
        afterRead = () -> store.items().put(KEY, FIRST, List.of());

        LossyAwsConnection.assertUnavailable(() -> items.put(KEY, SECOND, IS_NEW), Effect.NONE, Kind.OUTAGE);
        assertThat(reads).hasValue(EmulatedItemStore.MAX_WRITES);
    }

    /** These clients have no network. */
    @ParameterizedTest
    @CsvSource({
        ",                                                        false",
        "https://dynamodb.eu-west-1.amazonaws.com,                false",
        "https://vpce-1a-2b.dynamodb.us-east-1.vpce.amazonaws.com, false",
        "https://dynamodb.cn-north-1.amazonaws.com.cn,            false",
        "https://dynamodb.us-east-1.api.aws,                      false",
        "http://emulator.invalid:4566,                            true",
        "http://dynamodb.amazonaws.com.invalid,                   true",
    })
    void tableOnAwsGetsNoAddedRead(@Nullable URI endpoint, boolean isEmulated) {
        AwsSettings settings = AwsSettings.of("table", "bucket").withRegion("us-east-1");
        try (AwsStores stores = new AwsStores(
                endpoint == null ? settings : settings.withEndpoint(endpoint),
                new Random(1),
                _ -> new CannedAwsReplies("table"),
                Optional.of(AnonymousCredentialsProvider.create()))) {
            assertThat(stores.items()).isInstanceOf(isEmulated ? EmulatedItemStore.class : DynamoItemStore.class);
        }
    }

    private final class Silent extends ForwardingItemStore {
        Silent() {
            super(store.items());
        }

        @Override
        public Optional<Item> get(ItemKey key) {
            reads.incrementAndGet();
            beforeRead.run();
            Optional<Item> item = super.get(key);
            afterRead.run();
            return item;
        }

        @Override
        public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
            return withoutItem(super.put(key, item, conditions));
        }

        @Override
        public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
            return withoutItem(super.delete(key, conditions));
        }

        @Override
        public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
            return withoutItem(super.update(key, update));
        }

        private static ConditionalWriteResult<Item> withoutItem(ConditionalWriteResult<Item> result) {
            return result instanceof ConditionFailed ? new ConditionFailed<>(Optional.empty()) : result;
        }
    }
}
