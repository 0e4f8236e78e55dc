package io.tidemark.store.aws;

import static io.tidemark.store.ItemCondition.absent;
import static io.tidemark.store.ItemCondition.equal;
import static io.tidemark.store.aws.LossyAwsConnection.assertUnavailable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which failed requests to DynamoDB are retried, and which errors Tidemark reports for the others. */
@NeedsAws
class DynamoFaultsIT {
    private static final ItemUpdate ADD_ONE = ItemUpdate.builder()
            .when(equal(AttributePath.of("v"), ItemValue.of(1)))
            .add(AttributePath.of("n"), 1)
            .build();

    private static final LossyAwsConnection WIRE = new LossyAwsConnection(AwsTestEndpoint.newStores());
    private static final FaultProxy PROXY = WIRE.proxy();

    private final ItemStore items = WIRE.stores().items();

    @AfterAll
    static void close() {
        WIRE.close();
    }

    @BeforeEach
    void resetProxy() {
        PROXY.reset();
    }

    @AfterEach
    void finishLateRequests() {
        PROXY.releaseLate();
    }

    @WithEachTemporaryFault
    void failedUpdateIsNotRetriedAndErrorSaysWhetherUpdateMayHaveApplied(AwsConnectionFault fault) {
        ItemKey key = given("update/" + fault);
        ItemStore faulty = WIRE.storesForOneRequest(fault).items();
        PROXY.injectOnce("UpdateItem", fault);
        if (fault == AwsConnectionFault.NONE) {
            assertThat(faulty.update(key, ADD_ONE)).isEqualTo(new ConditionalWriteResult.Applied<>(counted(6)));
        } else if (fault == AwsConnectionFault.THROTTLED) {
            assertUnavailable(() -> faulty.update(key, ADD_ONE), Effect.NONE, Kind.THROTTLED);
        } else {
            assertUnavailable(() -> faulty.update(key, ADD_ONE), Effect.UNKNOWN, Kind.OUTAGE);
        }
        PROXY.releaseLate();
        assertThat(PROXY.sent("UpdateItem")).isEqualTo(1);
        assertThat(PROXY.reached("UpdateItem")).isEqualTo(fault.reachesStore() ? 1 : 0);
        assertThat(items.get(key)).contains(counted(fault.reachesStore() ? 6 : 5));
    }

    /** Returns the retriable faults. Leaves out delays, which are slow to test and act like a lost response. */
    static Stream<AwsConnectionFault> quickFaults() {
        return Stream.of(AwsConnectionFault.values())
                .filter(fault -> fault != AwsConnectionFault.NONE && fault.isTemporary() && !fault.isLate());
    }

    @ParameterizedTest
    @MethodSource("quickFaults")
    void conditionalWriteIsNotRetriedAfterANetworkOrServerError(AwsConnectionFault fault) {
        ItemKey key = new ItemKey("lost", "once/" + fault);
        PROXY.injectOnce("PutItem", fault);
        assertThatThrownBy(() -> items.put(key, counted(5), List.of(absent(AttributePath.of("v")))))
                .isInstanceOf(StoreUnavailableException.class);
        assertThat(PROXY.sent("PutItem")).isEqualTo(1);
        items.put(key, counted(5), List.of());
        PROXY.injectOnce("DeleteItem", fault);
        assertThatThrownBy(() -> items.delete(key, List.of(equal(AttributePath.of("v"), ItemValue.of(1)))))
                .isInstanceOf(StoreUnavailableException.class);
        assertThat(PROXY.sent("DeleteItem")).isEqualTo(1);
        assertThat(items.get(key).isEmpty()).isEqualTo(fault.reachesStore());
    }

    @ParameterizedTest
    @MethodSource("quickFaults")
    void failedReadOrUnconditionalWriteIsRetried(AwsConnectionFault fault) {
        ItemKey key = new ItemKey("lost/" + fault, "again");
        PROXY.injectOnce("PutItem", fault);
        assertThat(items.put(key, counted(5), List.of())).isEqualTo(new ConditionalWriteResult.Applied<>(counted(5)));
        assertThat(PROXY.sent("PutItem")).isEqualTo(2);
        PROXY.injectOnce("GetItem", fault);
        assertThat(items.get(key)).contains(counted(5));
        PROXY.injectOnce("Query", fault);
        assertThat(items.query(ItemRangeQuery.ascending(key.partitionKey(), "a", "b", 9))
                        .entries())
                .hasSize(1);
        PROXY.injectOnce("DeleteItem", fault);
        assertThat(items.delete(key, List.of())).isEqualTo(new ConditionalWriteResult.Applied<>(Item.EMPTY));
        assertThat(items.get(key)).isEmpty();
    }

    /**
     * When a write condition fails, DynamoDB's error response contains the stored item. If the response is cut off, the
     * item is missing from it. Tidemark must not conclude that the item does not exist.
     */
    @Test
    void truncatedErrorResponseIsReportedAsStoreUnavailable() {
        ItemKey key = given("cut");
        PROXY.injectOnce("PutItem", AwsConnectionFault.CUT_REPLY);
        assertUnavailable(
                () -> items.put(key, counted(6), List.of(absent(AttributePath.of("v")))), Effect.NONE, Kind.OUTAGE);
    }

    @Test
    void readThatAlwaysFailsIsTriedThreeTimes() {
        ItemKey key = given("each");
        PROXY.inject(_ -> AwsConnectionFault.ERROR_500);
        assertUnavailable(() -> items.get(key), Effect.NONE, Kind.OUTAGE);
        assertThat(PROXY.sent("GetItem")).isEqualTo(AwsTestEndpoint.LONG_TIMEOUT.attempts());
        PROXY.inject(_ -> AwsConnectionFault.NONE);
        assertThat(items.get(key)).contains(counted(5));
    }

    private ItemKey given(String sort) {
        ItemKey key = new ItemKey("lost", sort);
        items.put(key, counted(5), List.of());
        return key;
    }

    private static Item counted(long n) {
        return new Item(Map.of("v", ItemValue.of(1), "n", ItemValue.of(n)));
    }
}
