package io.tidemark.server.kafka.records;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RecordError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.produce.pacing.Sender;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.cost.EarlyClients;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.Lanes;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequiredAcksException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers Produce requests. */
public final class ProduceApi {
    private static final int ACKS_NONE = 0;
    private static final int ACKS_ONE = 1;
    private static final int ACKS_ALL = -1;
    private static final short VERSION_WITH_ABORTABLE = 11;

    /** From this version on, a client sends nothing for the throttle time of an answer (KIP-219). */
    private static final short VERSION_WITH_PAUSES = 6;

    private static final Logger LOG = LoggerFactory.getLogger(ProduceApi.class);

    private final TopicNameResolver topics;
    private final IntervalWriter writer;
    private final EarlyClients earlyClients;
    private final TrafficMetrics traffic;
    private final Supplier<Broker> self;
    private final ServerEnvironment environment;
    private final LaneAdvice laneAdvice = new LaneAdvice();

    public ProduceApi(
            TopicAdmin topicAdmin,
            IntervalWriter writer,
            EarlyClients earlyClients,
            TrafficMetrics traffic,
            Supplier<Broker> self,
            ServerEnvironment environment) {
        this.topics = new TopicNameResolver(topicAdmin);
        this.writer = writer;
        this.earlyClients = earlyClients;
        this.traffic = traffic;
        this.self = self;
        this.environment = environment;
    }

    public CompletableFuture<KafkaReply> handle(ProduceRequest request, ClientRequestContext source) {
        if (request.acks() != ACKS_NONE && request.acks() != ACKS_ONE && request.acks() != ACKS_ALL) {
            throw new InvalidRequiredAcksException("acks is " + request.acks() + ", but must be -1, 0 or 1.");
        }
        List<ResultOrError<PartitionBatch>> checked = new ArrayList<>();
        Lanes lanes = Lanes.of(source.clientId());
        Sender sender = new Sender(
                source.connectionId(),
                Optional.ofNullable(request.transactionalId()),
                request.acks() != ACKS_NONE,
                lanes.wanted() > 1 && lanes.count(self.get()) > 1,
                source.throttle().isRecent(),
                cause -> flushedEarly(source, cause));
        return writer.produce(sender, sizeBytes(request), () -> {
                    checked.addAll(check(request, source.entries()));
                    return toLog(request, checked, source);
                })
                .thenApply(produced -> reply(request, checked.iterator(), produced.iterator(), source));
    }

    private int pauseMs(ProduceRequest request, ClientRequestContext source) {
        return request.version() < VERSION_WITH_PAUSES
                ? 0
                : (int) environment
                        .forClient(writer.pause(source.connectionId()))
                        .toMillis();
    }

    private void flushedEarly(ClientRequestContext source, EarlyFlushCause cause) {
        earlyClients.add(source.clientId().orElse(""), source.context().clientAddress(), cause);
        if (cause == EarlyFlushCause.NARROW) {
            laneAdvice.needsMoreLanes(source.clientId(), self.get());
        }
    }

    private static io.tidemark.produce.ProduceRequest toLog(
            ProduceRequest request, List<ResultOrError<PartitionBatch>> checked, ClientRequestContext source) {
        List<PartitionBatch> batches = new ArrayList<>();
        checked.forEach(batch -> batch.map(batches::add));
        Optional<String> transactionalId = Optional.ofNullable(request.transactionalId());
        boolean addsPartitions = ProduceRequest.isTransactionV2Requested(request.version());
        RequestDeadline deadline = transactionalId.isPresent() ? source.transactionDeadline() : RequestDeadline.NONE;
        return new io.tidemark.produce.ProduceRequest(transactionalId, batches, addsPartitions, deadline);
    }

    private static int sizeBytes(ProduceRequest request) {
        int sizeBytes = 0;
        for (TopicProduceData topic : request.data().topicData()) {
            for (PartitionProduceData data : topic.partitionData()) {
                if (data.records() instanceof MemoryRecords records) {
                    sizeBytes += records.sizeInBytes();
                }
            }
        }
        return sizeBytes;
    }

    /** Returns the batch of each partition, or the reason why it cannot be appended. */
    private List<ResultOrError<PartitionBatch>> check(ProduceRequest request, EntryPermissions permissions) {
        List<ResultOrError<PartitionBatch>> batches = new ArrayList<>();
        for (TopicProduceData topic : request.data().topicData()) {
            ResultOrError<TopicName> name = name(topic, permissions);
            topic.partitionData().forEach(data -> batches.add(name.then(found -> batch(request, found, data))));
        }
        return batches;
    }

    private ResultOrError<TopicName> name(TopicProduceData topic, EntryPermissions permissions) {
        try {
            return topics.name(topic.name(), topic.topicId(), permissions);
        } catch (StoreUnavailableException e) {
            LOG.warn("store unavailable, topicId={} reason={}", topic.topicId(), e.toString());
            for (PartitionProduceData data : topic.partitionData()) {
                if (data.records() instanceof MemoryRecords records) {
                    writer.topicNotRead(TopicNameResolver.id(topic.topicId()), data.index(), shared(records.buffer()));
                }
            }
            return ResultOrError.failure(KafkaError.KAFKA_STORAGE_ERROR, e.advice());
        }
    }

    private static ResultOrError<PartitionBatch> batch(
            ProduceRequest request, TopicName topic, PartitionProduceData data) {
        TopicPartition partition = new TopicPartition(topic, data.index());
        if (!(data.records() instanceof MemoryRecords records)) {
            return ResultOrError.of(new PartitionBatch(partition, Bytes.EMPTY));
        }
        try {
            ProduceRequest.validateRecords(request.version(), records);
        } catch (ApiException e) {
            KafkaError error = KafkaError.valueOf(Errors.forException(e).name());
            return ResultOrError.failure(error, String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            // Before version 7, Kafka's check reads the codec, and throws this for an unknown one.
            return ResultOrError.failure(KafkaError.INVALID_RECORD, String.valueOf(e.getMessage()));
        }
        return ResultOrError.of(new PartitionBatch(partition, shared(records.buffer())));
    }

    /** Returns the bytes of the buffer without copying them. The request stays in memory until it is answered. */
    private static Bytes shared(ByteBuffer buffer) {
        return Bytes.wrap(buffer.array()).slice(buffer.arrayOffset() + buffer.position(), buffer.remaining());
    }

    private KafkaReply reply(
            ProduceRequest request,
            Iterator<ResultOrError<PartitionBatch>> batches,
            Iterator<ResultOrError<BatchAppendResult>> produced,
            ClientRequestContext source) {
        ProduceResponseData response = new ProduceResponseData().setThrottleTimeMs(pauseMs(request, source));
        boolean hasErrors = false;
        for (TopicProduceData topic : request.data().topicData()) {
            TopicProduceResponse appended =
                    new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
            for (PartitionProduceData data : topic.partitionData()) {
                ResultOrError<BatchAppendResult> answer =
                        batches.next().then(batch -> counted(batch, produced.next(), source));
                hasErrors |= answer instanceof ResultOrError.Failure;
                appended.partitionResponses().add(partition(request.version(), data.index(), answer));
            }
            response.responses().add(appended);
        }
        if (request.acks() != ACKS_NONE) {
            return KafkaReply.of(new ProduceResponse(response));
        }
        if (hasErrors) {
            boolean isDenied =
                    new ProduceResponse(response).errorCounts().containsKey(Errors.TOPIC_AUTHORIZATION_FAILED);
            throw isDenied
                    ? Errors.TOPIC_AUTHORIZATION_FAILED.exception()
                    : new InvalidRecordException("a batch with acks=0 was rejected");
        }
        return KafkaReply.none();
    }

    private ResultOrError<BatchAppendResult> counted(
            PartitionBatch batch, ResultOrError<BatchAppendResult> answer, ClientRequestContext source) {
        return answer.map(appended -> {
            traffic.addWritten(
                    source.user(), batch.partition().topic(), batch.batch().size());
            return appended;
        });
    }

    private static PartitionProduceResponse partition(
            short version, int partition, ResultOrError<BatchAppendResult> answer) {
        PartitionProduceResponse response = new PartitionProduceResponse().setIndex(partition);
        return switch (answer) {
            case ResultOrError.Success(var appended) ->
                response.setBaseOffset(appended.baseOffset())
                        .setLogAppendTimeMs(appended.logAppendTimeMs().orElse(-1L))
                        .setLogStartOffset(appended.logStartOffset());
            case ResultOrError.Failure(var refusal) ->
                response.setErrorCode(errorCode(version, refusal.error()))
                        .setErrorMessage(refusal.message())
                        .setBaseOffset(-1)
                        .setRecordErrors(refusal.recordErrors().stream()
                                .map(ProduceApi::recordError)
                                .toList());
        };
    }

    /**
     * Returns the error code for a Produce response.
     *
     * <p>Request version 11 (clients 3.8 and 3.9) gets TRANSACTION_ABORTABLE instead of INVALID_TXN_STATE.
     * TRANSACTION_ABORTABLE tells the client to abort its transaction. Kafka also does this only for version 11.
     */
    private static short errorCode(short version, KafkaError error) {
        return error == KafkaError.INVALID_TXN_STATE && version == VERSION_WITH_ABORTABLE
                ? Errors.TRANSACTION_ABORTABLE.code()
                : error.code();
    }

    private static BatchIndexAndErrorMessage recordError(RecordError error) {
        return new BatchIndexAndErrorMessage()
                .setBatchIndex(error.batchIndex())
                .setBatchIndexErrorMessage(error.message());
    }
}
