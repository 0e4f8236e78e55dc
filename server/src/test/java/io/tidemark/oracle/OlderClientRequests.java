package io.tidemark.oracle;

import io.tidemark.producer.ProducerEpoch;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;

/**
 * Creates the requests of a transactional producer, as clients older than Kafka 4.0 send them.
 *
 * @param name used as transactional id, as topic name, and as consumer group id
 */
public record OlderClientRequests(String name, ProducerEpoch producer) {
    private static final int TIMEOUT_MS = 600_000;

    public static AbstractRequest initProducerId(String transactionalId) {
        InitProducerIdRequestData data = new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(TIMEOUT_MS);
        return new InitProducerIdRequest.Builder(data).build((short) 4);
    }

    public AbstractRequest addPartition(int version, int partition) {
        List<TopicPartition> partitions = List.of(new TopicPartition(name, partition));
        return AddPartitionsToTxnRequest.Builder.forClient(name, producer.producerId(), producer.epoch(), partitions)
                .build((short) version);
    }

    public AbstractRequest addOffsets(int version) {
        AddOffsetsToTxnRequestData data = new AddOffsetsToTxnRequestData()
                .setTransactionalId(name)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setGroupId(name);
        return new AddOffsetsToTxnRequest(data, (short) version);
    }

    public AbstractRequest commit(int version) {
        return end(version, true);
    }

    public AbstractRequest abort(int version) {
        return end(version, false);
    }

    private AbstractRequest end(int version, boolean committed) {
        EndTxnRequestData data = new EndTxnRequestData()
                .setTransactionalId(name)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setCommitted(committed);
        return new EndTxnRequest.Builder(data, false).build((short) version);
    }

    /** Returns a Produce request with one record for partition 0. */
    public AbstractRequest produce(int version, int sequence) {
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), new byte[1]);
        MemoryRecords batch = MemoryRecords.withTransactionalRecords(
                Compression.NONE, producer.producerId(), producer.epoch(), sequence, record);
        TopicProduceData topic = new TopicProduceData().setName(name);
        topic.partitionData().add(new PartitionProduceData().setRecords(batch));
        ProduceRequestData data = new ProduceRequestData().setTransactionalId(name);
        data.topicData().add(topic);
        return new ProduceRequest(data.setAcks((short) -1).setTimeoutMs(TIMEOUT_MS), (short) version);
    }

    /** Returns a TxnOffsetCommit request for partition 0. */
    public AbstractRequest commitOffset(int version) {
        TxnOffsetCommitRequestTopic topic = new TxnOffsetCommitRequestTopic()
                .setName(name)
                .setPartitions(List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(1)));
        TxnOffsetCommitRequestData data = new TxnOffsetCommitRequestData()
                .setTransactionalId(name)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setGroupId(name)
                .setTopics(List.of(topic));
        return new TxnOffsetCommitRequest(data, (short) version);
    }
}
