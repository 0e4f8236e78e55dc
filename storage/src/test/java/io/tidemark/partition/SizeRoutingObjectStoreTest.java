package io.tidemark.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ObjectId;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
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
        ObjectStore objects = objects(loseResponses(2));

        assertThat(objects.putIfAbsent(KEY, CONTENT)).isTrue();

        assertThat(objects().get(KEY, 0, 9)).contains(CONTENT);
    }

    @Test
    void retriedPutDoesNotOverwriteAnExistingObject() {
        objects().putIfAbsent(KEY, Bytes.utf8("other"));
        ObjectStore objects = objects(loseResponses(1));

        assertThat(objects.putIfAbsent(KEY, CONTENT)).isFalse();

        assertThat(objects().get(KEY, 0, 9)).contains(Bytes.utf8("other"));
    }

    @Test
    void putFailsIfRetriesAreExhaustedOrAccessIsDenied() {
        FaultInjector outage = loseResponses(3);
        FaultInjector denied = loseResponses(1).withCause(Kind.DENIED);

        for (FaultInjector faults : List.of(outage, denied)) {
            assertThatThrownBy(() -> objects(faults).putIfAbsent(KEY, CONTENT))
                    .isInstanceOf(StoreUnavailableException.class);
        }
        assertThat(outage.count()).isEqualTo(3);
        assertThat(denied.count()).isOne();
    }

    @Test
    void newObjectThatTheCheaperReadMissesIsReadAgain() {
        objects().putIfAbsent(KEY, CONTENT);
        ItemStore lagging = new ForwardingItemStore(items()) {
            @Override
            public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
                return Map.of();
            }
        };

        assertThat(SizeRoutingObjectStore.of(bucket(), lagging, PARALLEL)
                        .getAll(List.of(new ObjectRange(KEY, 0, 1), new ObjectRange(KEY, 0, 9))))
                .containsExactly(Optional.of(CONTENT), Optional.of(CONTENT));
    }

    @Test
    void storeThatAlreadyRoutesBySizeIsNotWrappedAgain() {
        ObjectStore routing = objects();
        assertThat(SizeRoutingObjectStore.of(routing, items(), PARALLEL)).isSameAs(routing);
    }

    private ObjectStore objects(FaultInjector faults) {
        return SizeRoutingObjectStore.of(bucket(), new InterceptedItemStore(items(), faults), PARALLEL);
    }

    private static FaultInjector loseResponses(int count) {
        FaultInjector faults = new FaultInjector();
        return faults.loseIf(_ -> faults.count() <= count ? Optional.of(Loss.LOST_REPLY) : Optional.empty());
    }
}
