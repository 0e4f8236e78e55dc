package io.tidemark.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.ObjectId;
import io.tidemark.record.Bytes;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SizeRoutingObjectStoreTest extends SizeRoutingObjectStoreContract {
    private static final String KEY =
            ObjectId.create(Instant.EPOCH, new Random(1)).forSize(1).objectKey();
    private static final Bytes CONTENT = Bytes.utf8("x");

    private final EmbeddedStore store = EmbeddedStore.inMemory();

    @Override
    protected ObjectStore bucket() {
        return store.objects();
    }

    @Override
    protected ItemStore items() {
        return store.items();
    }

    @Test
    void putSucceedsAfterLostResponses() {
        ObjectStore objects = SizeRoutingObjectStore.of(bucket(), new LostReplies(2, Kind.OUTAGE), PARALLEL);

        assertThat(objects.putIfAbsent(KEY, CONTENT)).isTrue();

        assertThat(objects().get(KEY, 0, 9)).contains(CONTENT);
    }

    @Test
    void retriedPutDoesNotOverwriteAnExistingObject() {
        objects().putIfAbsent(KEY, Bytes.utf8("other"));
        ObjectStore objects = SizeRoutingObjectStore.of(bucket(), new LostReplies(1, Kind.OUTAGE), PARALLEL);

        assertThat(objects.putIfAbsent(KEY, CONTENT)).isFalse();

        assertThat(objects().get(KEY, 0, 9)).contains(Bytes.utf8("other"));
    }

    @Test
    void putFailsWhenItCannotBeRetriedAnyMore() {
        LostReplies outage = new LostReplies(3, Kind.OUTAGE);
        LostReplies denied = new LostReplies(1, Kind.DENIED);
        for (ItemStore items : List.of(outage, denied)) {
            assertThatThrownBy(() ->
                            SizeRoutingObjectStore.of(bucket(), items, PARALLEL).putIfAbsent(KEY, CONTENT))
                    .isInstanceOf(StoreUnavailableException.class);
        }
        assertThat(outage.left).isZero();
        assertThat(denied.left).isZero();
    }

    @Test
    void wrappingARoutingStoreAgainReturnsTheSameStore() {
        ObjectStore routing = objects();
        assertThat(SizeRoutingObjectStore.of(routing, items(), PARALLEL)).isSameAs(routing);
    }

    /** Item store that simulates lost responses: the first few puts are applied, but then throw. */
    private final class LostReplies extends ForwardingItemStore {
        private final Kind kind;
        private int left;

        LostReplies(int count, Kind kind) {
            super(store.items());
            this.left = count;
            this.kind = kind;
        }

        @Override
        public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
            ConditionalWriteResult<Item> outcome = super.put(key, item, conditions);
            if (left == 0) {
                return outcome;
            }
            left--;
            throw new StoreUnavailableException(Effect.UNKNOWN, kind, "the reply is lost");
        }
    }
}
