package io.tidemark.oracle;

import static org.apache.kafka.common.protocol.Errors.INVALID_PRODUCER_EPOCH;
import static org.apache.kafka.common.protocol.Errors.INVALID_PRODUCER_ID_MAPPING;
import static org.apache.kafka.common.protocol.Errors.INVALID_TXN_STATE;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.producer.ProducerEpoch;
import io.tidemark.server.kafka.TestServer;
import io.tidemark.store.ConditionWaiter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that send the same requests to a Kafka broker and to Tidemark's server, and compare the responses. They run as
 * a part of {@link NetworkComparisons}, to share its broker.
 */
abstract class RawRequestComparisons {
    private static final Set<Errors> NOT_READY = Set.of(
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.NOT_COORDINATOR,
            Errors.CONCURRENT_TRANSACTIONS);

    /** A unique name. Each test uses it as topic name, as transactional id, and as consumer group id. */
    private final String name = "raw-" + UUID.randomUUID();

    private final ComparedConnection kafka =
            new ComparedConnection(KafkaBroker.running().connect(), name);
    private final TestServer server = TestServer.withBrokerConfigs(Map.of());
    private final ComparedConnection tidemark =
            new ComparedConnection(KafkaConnection.to(server.bootstrapServers()), name);
    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void closeAndReportDifferences() {
        kafka.wire.close();
        tidemark.wire.close();
        server.close();
        softly.assertAll();
    }

    @ParameterizedTest
    @CsvSource({"1, INVALID_PRODUCER_EPOCH", "2, PRODUCER_FENCED", "3, PRODUCER_FENCED"})
    void fencedOrUnknownProducerCannotAddPartitionsOrOffsetsToATransaction(int version, Errors fenced) {
        expect(NONE, client -> client.current.addPartition(version, 0));
        expect(NONE, client -> client.current.addOffsets(version));
        expect(fenced, client -> client.fenced.addPartition(version, 0));
        expect(fenced, client -> client.fenced.addOffsets(version));
        expect(INVALID_PRODUCER_ID_MAPPING, client -> client.unknown.addPartition(version, 0));
        expect(INVALID_PRODUCER_ID_MAPPING, client -> client.unknown.addOffsets(version));
        expect(Errors.UNKNOWN_TOPIC_OR_PARTITION, client -> client.current.addPartition(version, 9));
        expect(NONE, client -> client.current.abort(version));
    }

    @ParameterizedTest
    @CsvSource({"1, INVALID_PRODUCER_EPOCH", "4, PRODUCER_FENCED"})
    void endTxnRejectsFencedOrUnknownProducerAndAcceptsARetry(int version, Errors fenced) {
        expect(INVALID_TXN_STATE, client -> client.current.commit(version));
        expect(INVALID_TXN_STATE, client -> client.current.abort(version));

        expect(NONE, client -> client.current.addPartition(3, 0));
        expect(fenced, client -> client.fenced.commit(version));
        expect(INVALID_PRODUCER_ID_MAPPING, client -> client.unknown.commit(version));
        expect(NONE, client -> client.current.commit(version));
        expect(NONE, client -> client.current.commit(version));
        expect(INVALID_TXN_STATE, client -> client.current.abort(version));

        expect(NONE, client -> client.current.addPartition(3, 0));
        expect(NONE, client -> client.current.abort(version));
        expect(NONE, client -> client.current.abort(version));
        expect(INVALID_TXN_STATE, client -> client.current.commit(version));
    }

    @ParameterizedTest
    @CsvSource({"9, 3, INVALID_TXN_STATE", "11, 4, TRANSACTION_ABORTABLE"})
    void writeIsRejectedUntilItsPartitionIsInTheTransaction(int produceVersion, int offsetVersion, Errors notAdded) {
        expect(notAdded, client -> client.current.produce(produceVersion, 0));
        expect(notAdded, client -> client.current.commitOffset(offsetVersion));

        expect(NONE, client -> client.current.addPartition(3, 1));
        expect(notAdded, client -> client.current.produce(produceVersion, 0));
        expect(notAdded, client -> client.current.commitOffset(offsetVersion));

        expect(NONE, client -> client.current.addPartition(3, 0));
        expect(NONE, client -> client.current.addOffsets(3));
        expect(INVALID_PRODUCER_EPOCH, client -> client.fenced.produce(produceVersion, 0));
        expect(INVALID_PRODUCER_EPOCH, client -> client.fenced.commitOffset(offsetVersion));
        expect(NONE, client -> client.current.produce(produceVersion, 0));
        expect(NONE, client -> client.current.commitOffset(offsetVersion));
        expect(NONE, client -> client.current.commit(4));
    }

    @Test
    void offsetForLeaderEpochGetsTheSameResponseAsFromKafka() {
        expect(NONE, client -> client.current.addPartition(3, 0));
        expect(NONE, client -> client.current.produce(9, 0));

        // Partition 0 has a record, partition 1 is empty, and partition 2 does not exist.
        for (int partition = 0; partition <= 2; partition++) {
            for (int currentEpoch = -2; currentEpoch <= 1; currentEpoch++) {
                for (int epoch = -2; epoch <= 1; epoch++) {
                    OffsetForLeaderPartition asked = new OffsetForLeaderPartition()
                            .setPartition(partition)
                            .setCurrentLeaderEpoch(currentEpoch)
                            .setLeaderEpoch(epoch);
                    expectSame(asked.toString(), client -> client.offsetForLeaderEpoch(asked));
                }
            }
        }
        expect(NONE, client -> client.current.abort(4));
    }

    @Test
    void describeProducersMatchesKafkaExceptForTheCoordinatorEpoch() {
        expectSame("no producer", client -> client.describeProducers(name, 0));
        expectSame("unknown partition", client -> client.describeProducers(name, 2));
        expectSame("unknown topic", client -> client.describeProducers(name + "-unknown", 0));
        expectSame("invalid topic", client -> client.describeProducers("not valid", 0));

        expect(NONE, client -> client.current.addPartition(3, 0));
        expect(NONE, client -> client.current.produce(9, 0));
        expect(NONE, client -> client.current.produce(9, 1));
        // Until the producer's first commit or abort, Kafka reports coordinator epoch -1. Tidemark always reports 0.
        // See docs/internals/protocol.md#describe-producers.
        PartitionResponse expected = kafka.describeProducers(name, 0);
        assertThat(expected.activeProducers().get(0).coordinatorEpoch()).isEqualTo(-1);
        expected.activeProducers().get(0).setCoordinatorEpoch(0);
        softly.assertThat(tidemark.describeProducers(name, 0)).isEqualTo(expected);

        expect(NONE, client -> client.current.commit(4));
        // Wait for the commit to complete: the broker accepts a new transaction only after it has written the commit
        // marker.
        expect(NONE, client -> client.current.addPartition(3, 0));
        expectSame("after the commit", client -> client.describeProducers(name, 0));

        expect(NONE, client -> client.current.produce(9, 2));
        expectSame("second transaction", client -> client.describeProducers(name, 0));
        expect(NONE, client -> client.current.abort(4));
    }

    @ParameterizedTest
    @CsvSource({"0, 500", "1, 0"})
    void fetchWithoutAWaitSeesTheNewLogStartAfterDeleteRecords(int minBytes, int maxWaitMs) {
        expectSame("fetch at the end of the log", client -> {
            KafkaLog log = new KafkaLog(client.wire);
            assertThat(log.produce(name, RawBatch.of(1, 2, 3).bytes()).error()).isEqualTo(NONE);
            // Tidemark caches the offsets of a partition while a fetch waits at its end.
            FetchPartition atTheEnd = new FetchPartition().setFetchOffset(3).setPartitionMaxBytes(1_000);
            log.fetch(name, atTheEnd, new FetchRequestData().setMinBytes(1).setMaxWaitMs(200));
            assertThat(log.deleteRecords(name, 0, 2).error()).isEqualTo(NONE);
            return log.fetch(
                    name, atTheEnd, new FetchRequestData().setMinBytes(minBytes).setMaxWaitMs(maxWaitMs));
        });
    }

    private void expect(Errors expected, Function<ComparedConnection, AbstractRequest> request) {
        AbstractRequest toKafka = request.apply(kafka);
        softly.assertThat(kafka.errors(toKafka)).as("Kafka: %s", toKafka).containsExactly(expected);
        AbstractRequest toTidemark = request.apply(tidemark);
        softly.assertThat(tidemark.errors(toTidemark))
                .as("Tidemark: %s", toTidemark)
                .containsExactly(expected);
    }

    private void expectSame(String description, Function<ComparedConnection, Object> call) {
        softly.assertThat(call.apply(tidemark)).as(description).isEqualTo(call.apply(kafka));
    }

    /**
     * Connection to the Kafka broker or to Tidemark's server. The constructor creates a topic with two partitions. It
     * also starts two producers with the same transactional id, so that the second one fences the first.
     */
    private static final class ComparedConnection {
        private final KafkaConnection wire;
        private final String name;
        private final OlderClientRequests fenced;
        private final OlderClientRequests current;
        private final OlderClientRequests unknown;

        ComparedConnection(KafkaConnection wire, String name) {
            this.wire = wire;
            this.name = name;
            assertThat(new KafkaLog(wire).createTopic(name, 2, Map.of())).isEqualTo(NONE);
            // Make the broker create its topic __consumer_offsets, which the tests need to commit offsets.
            FindCoordinatorRequestData group = new FindCoordinatorRequestData().setKey(name);
            assertThat(errors(new FindCoordinatorRequest.Builder(group).build((short) 3)))
                    .containsExactly(NONE);
            KafkaTransactions transactions = new KafkaTransactions(wire);
            this.fenced = new OlderClientRequests(name, transactions.init(name));
            this.current = new OlderClientRequests(name, transactions.init(name));
            this.unknown = new OlderClientRequests(name, new ProducerEpoch(Integer.MAX_VALUE, (short) 0));
        }

        /** Sends the request, and returns the errors of the response. Retries until the coordinator is ready. */
        Set<Errors> errors(AbstractRequest request) {
            return ConditionWaiter.until(
                    () -> call(request).errorCounts().keySet(), errors -> Collections.disjoint(errors, NOT_READY));
        }

        private AbstractResponse call(AbstractRequest request) {
            return wire.call(
                    request.apiKey(),
                    request.version(),
                    request.data(),
                    (bytes, version) -> AbstractResponse.parseResponse(request.apiKey(), bytes, version));
        }

        OffsetForLeaderEpochResponseData offsetForLeaderEpoch(OffsetForLeaderPartition asked) {
            OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
            request.topics().add(new OffsetForLeaderTopic().setTopic(name).setPartitions(List.of(asked)));
            return wire.call(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 4, request, OffsetForLeaderEpochResponseData::new);
        }

        /** Returns the response without the values that each server chooses: producer ids, times and error texts. */
        PartitionResponse describeProducers(String topic, int partition) {
            DescribeProducersRequestData request = new DescribeProducersRequestData()
                    .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                            List.of(new TopicRequest().setName(topic).setPartitionIndexes(List.of(partition)))));
            DescribeProducersResponseData response =
                    wire.call(ApiKeys.DESCRIBE_PRODUCERS, 0, request, DescribeProducersResponseData::new);
            PartitionResponse described = response.topics().get(0).partitions().get(0);
            described.activeProducers().forEach(producer -> {
                assertThat(producer.producerId()).isEqualTo(current.producer().producerId());
                assertThat(producer.lastTimestamp()).isPositive();
                producer.setProducerId(0).setLastTimestamp(0);
            });
            return described.setErrorMessage("");
        }
    }
}
