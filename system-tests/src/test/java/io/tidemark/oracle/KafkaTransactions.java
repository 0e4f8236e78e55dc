package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.store.ConditionWaiter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * Runs transactions in a Kafka broker, in partition 0 of a topic. Uses transaction version 2 (KIP-890), in which each
 * transaction has its own epoch. Used by one thread.
 */
final class KafkaTransactions {
    private static final byte READ_COMMITTED = 1;
    private static final int TRANSACTION_TIMEOUT_MS = 600_000;

    private final KafkaConnection wire;
    private final KafkaLog log;

    KafkaTransactions(KafkaConnection wire) {
        this.wire = wire;
        this.log = new KafkaLog(wire);
    }

    /**
     * Retries a request until the broker's transaction coordinator is ready for it. The coordinator may still be
     * starting, or still be ending the previous transaction.
     */
    private static <T> T untilReady(Supplier<T> call, Function<T, Short> errorCode) {
        return ConditionWaiter.until(call, answer -> !isTransient(errorCode.apply(answer)));
    }

    private static boolean isTransient(short code) {
        return switch (Errors.forCode(code)) {
            case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR, CONCURRENT_TRANSACTIONS ->
                true;
            default -> false;
        };
    }

    /** Sends InitProducerId, and returns the new producer id and epoch for this transactional id. */
    ProducerEpoch init(String transactionalId) {
        FindCoordinatorRequestData find = new FindCoordinatorRequestData()
                .setKeyType(CoordinatorType.TRANSACTION.id())
                .setCoordinatorKeys(List.of(transactionalId));
        untilReady(
                () -> wire.call(ApiKeys.FIND_COORDINATOR, 4, find, FindCoordinatorResponseData::new),
                answer -> answer.coordinators().get(0).errorCode());
        InitProducerIdRequestData request = new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(TRANSACTION_TIMEOUT_MS);
        InitProducerIdResponseData answer =
                untilReady(() -> log.initProducerId(request), InitProducerIdResponseData::errorCode);
        if (answer.errorCode() != Errors.NONE.code()) {
            throw new IllegalStateException("no producer id: " + Errors.forCode(answer.errorCode()));
        }
        return new ProducerEpoch(answer.producerId(), answer.producerEpoch());
    }

    ProduceOutcome produce(String topic, String transactionalId, Bytes batch) {
        ProduceRequestData request = new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks((short) -1)
                .setTimeoutMs(KafkaConnection.PATIENCE_MS)
                .setTopicData(new TopicProduceDataCollection(List.of(new TopicProduceData()
                                .setName(topic)
                                .setPartitionData(List.of(new PartitionProduceData()
                                        .setIndex(0)
                                        .setRecords(
                                                MemoryRecords.readableRecords(ByteBuffer.wrap(batch.toByteArray()))))))
                        .iterator()));
        return untilReady(
                () -> KafkaLog.appended(
                        wire.call(ApiKeys.PRODUCE, KafkaLog.PRODUCE_VERSION, request, ProduceResponseData::new)
                                .responses()
                                .iterator()
                                .next()
                                .partitionResponses()
                                .get(0)),
                answer -> answer.error().code());
    }

    /**
     * Commits or aborts the transaction, and waits until its marker is in the topic. Returns the producer id and epoch
     * for the next transaction.
     */
    ProducerEpoch end(String topic, String transactionalId, ProducerEpoch transaction, boolean committed) {
        long highBefore = log.listOffset(topic, -1).offset();
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(transaction.producerId())
                .setProducerEpoch(transaction.epoch())
                .setCommitted(committed);
        EndTxnResponseData answer = untilReady(
                () -> wire.call(ApiKeys.END_TXN, 5, request, EndTxnResponseData::new), EndTxnResponseData::errorCode);
        if (answer.errorCode() != Errors.NONE.code()) {
            throw new IllegalStateException("no end: " + Errors.forCode(answer.errorCode()));
        }
        var _ = log.marker(topic, highBefore);
        return new ProducerEpoch(answer.producerId(), answer.producerEpoch());
    }

    ListOffsetsOutcome listCommitted(String topic, long timestamp) {
        return log.listOffsets(
                        topic,
                        List.of(new ListOffsetsPartition().setPartitionIndex(0).setTimestamp(timestamp)),
                        KafkaLog.LIST_OFFSETS_VERSION,
                        new ListOffsetsRequestData().setReplicaId(-1).setIsolationLevel(READ_COMMITTED))
                .get(0);
    }

    ReadCommittedResult fetchCommitted(String topic, long offset, int maxSizeBytes) {
        FetchPartition asked =
                new FetchPartition().setPartition(0).setFetchOffset(offset).setPartitionMaxBytes(maxSizeBytes);
        var answer = log.answer(
                topic,
                asked,
                new FetchRequestData().setMinBytes(0).setMaxWaitMs(0).setIsolationLevel(READ_COMMITTED));
        return new ReadCommittedResult(
                KafkaLog.read(answer),
                answer.abortedTransactions() == null
                        ? List.of()
                        : answer.abortedTransactions().stream()
                                .map(each -> new ReadCommittedResult.Aborted(each.producerId(), each.firstOffset()))
                                .toList());
    }
}
