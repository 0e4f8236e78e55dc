package io.tidemark.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TopicEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request without a user stores its key as earlier releases do. */
final class UserIdempotencyKeysTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(3);

    @Test
    void sameKeyOfTwoUsersStoresBothRequestsOnce() {
        List<String> ofAnn = produceAs("ann", request("order-1", "tea"));
        List<String> ofBob = produceAs("bob", request("order-1", "tea"));

        assertThat(ofBob).doesNotContainAnyElementsOf(ofAnn);
        assertThat(produceAs("ann", request("order-1", "tea, sent again"))).isEqualTo(ofAnn);
        assertThat(produceAs("bob", request("order-1", "tea"))).isEqualTo(ofBob);
    }

    /** After many other keys, the first one has left the head. */
    @ParameterizedTest
    @ValueSource(ints = {0, 150})
    @Exhaustive
    void keyWithoutAUserCountsOnlyForTheSameRecords(int laterKeys) {
        List<String> first = produce(request("order-1", "tea"));
        for (int i = 0; i < laterKeys; i++) {
            produce(request("later-" + i, "tea"));
        }

        List<String> ofBob = produceAs("bob", request("order-1", "rice"));

        assertThat(ofBob).doesNotContainAnyElementsOf(first);
        assertThat(produceAs("ann", request("order-1", "tea"))).isEqualTo(first);
        assertThat(produceAs("bob", request("order-1", "rice"))).isEqualTo(ofBob);
    }

    @Test
    void retryCompletesARequestThatWasPartlyStoredWithoutAUser() {
        String second = PartitionHead.key(env.topic().partition(1)).partitionKey();
        FaultInjector outage = new FaultInjector()
                .fail(call -> call.isHeadUpdate() && call.key().startsWith(second));
        assertThat(env.process(outage).produceRecords(request("order-1", "tea")))
                .hasAtLeastOneElementOfType(ResultOrError.Failure.class);

        List<String> retried = produceAs("ann", request("order-1", "tea"));

        assertThat(retried).isEqualTo(produce(request("order-1", "tea")));
    }

    @Test
    void newKeyCostsTwoReadsForEachPartitionAndHasAFixedForm() {
        FaultInjector calls = new FaultInjector();
        UserIdempotencyKeys keys = env.process(calls).userKeys();
        keys.forUser("ann", request("loads the topic", "tea"));
        int before = calls.count();

        ProduceRecordsRequest own = TopicEnvironment.value(keys.forUser("ann", request("order-1", "tea")));

        assertThat(calls.count() - before).isEqualTo(6);
        assertThat(own.idempotencyKey()).contains("3\nann\norder-1");
    }

    @Test
    void failedLookupIsAnErrorAndNoNewKey() {
        String first = PartitionHead.key(env.topic().partition(0)).partitionKey();
        TestProcess process =
                env.process(new FaultInjector().fail(call -> call.key().startsWith(first)));

        assertThat(process.userKeys().forUser("ann", request("order-1", "tea")))
                .isInstanceOf(ResultOrError.Failure.class);
    }

    private List<String> produceAs(String user, ProduceRecordsRequest request) {
        return produce(TopicEnvironment.value(env.process().userKeys().forUser(user, request)));
    }

    /** Returns where each record is stored. */
    private List<String> produce(ProduceRecordsRequest request) {
        return env.process().produceRecords(request).stream()
                .map(TopicEnvironment::value)
                .map(stored -> stored.partition() + "@" + stored.offset())
                .toList();
    }

    /** Has a record for each partition, one with a key, and one with neither. Only the last has the value. */
    private static ProduceRecordsRequest request(String idempotencyKey, String value) {
        List<RecordWithPartition> records = new ArrayList<>();
        for (int partition = 0; partition < 3; partition++) {
            records.add(entry(Optional.of(partition), Optional.empty(), "same"));
        }
        records.add(entry(Optional.empty(), Optional.of("key"), "same"));
        records.add(entry(Optional.empty(), Optional.empty(), value));
        return new ProduceRecordsRequest(TopicEnvironment.TOPIC, records, Optional.empty(), Optional.empty())
                .withIdempotencyKey(Optional.of(idempotencyKey));
    }

    private static RecordWithPartition entry(Optional<Integer> partition, Optional<String> key, String value) {
        return new RecordWithPartition(
                partition, new NewRecord(-1, key.map(Bytes::utf8), Optional.of(Bytes.utf8(value)), List.of()));
    }
}
