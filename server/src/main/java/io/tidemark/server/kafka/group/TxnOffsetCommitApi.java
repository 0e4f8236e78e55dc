package io.tidemark.server.kafka.group;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.server.kafka.group.CoordinatorLogWriter.Transaction;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator.RunningCoordinator;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.RetriedErrors;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Answers TxnOffsetCommit requests: offset commits that take effect when their transaction is committed. */
public final class TxnOffsetCommitApi {
    /**
     * Version 6 names topics by their ids. After a topic is deleted and created again, the Java client 4.4.0 keeps sending
     * the old id, and retries UNKNOWN_TOPIC_ID forever. So the server does not announce that version.
     */
    public static final int MAX_VERSION = 5;

    /**
     * First request version for which the server adds the group's {@code __consumer_offsets} partition to the
     * transaction. Older clients add the partition themselves, with AddOffsetsToTxn.
     */
    private static final int FIRST_VERSION_THAT_ADDS = 5;

    private static final int VERSION_WITH_ABORTABLE = 4;

    /**
     * First request version whose clients retry after COORDINATOR_LOAD_IN_PROGRESS. Older clients treat this error as
     * fatal (KAFKA-7296).
     */
    private static final int FIRST_VERSION_WITH_LOADING = 2;

    private final InternalTopicWriter internalTopics;
    private final TopicAdmin topicAdmin;
    private final EmbeddedGroupCoordinator groups;

    TxnOffsetCommitApi(InternalTopicWriter internalTopics, TopicAdmin topicAdmin, EmbeddedGroupCoordinator groups) {
        this.internalTopics = internalTopics;
        this.topicAdmin = topicAdmin;
        this.groups = groups;
    }

    CompletableFuture<AbstractResponse> commit(
            RunningCoordinator coordinator, TxnOffsetCommitRequest request, ClientRequestContext source) {
        TxnOffsetCommitResponse.Builder response = TxnOffsetCommitResponse.newBuilder(/* useTopicIds= */ false);
        TxnOffsetCommitRequestData data =
                request.data().duplicate().setTopics(accepted(coordinator, request, source.entries(), response));
        if (data.topics().isEmpty()) {
            return CompletableFuture.completedFuture(response.build());
        }
        TopicPartition partition = groups.partition(data.groupId());
        boolean adds = request.version() >= FIRST_VERSION_THAT_ADDS;
        ResultOrError<ProducerAndTransactionNumber> joined = ProducerEpoch.of(data.producerId(), data.producerEpoch())
                .then(producer -> internalTopics.addToTransaction(
                        partition, data.transactionalId(), producer, adds, source.transactionDeadline()));
        if (joined instanceof ResultOrError.Failure<ProducerAndTransactionNumber> refused) {
            Errors error = error(request, refused.details().error());
            return CompletableFuture.completedFuture(request.getErrorResponse(error.exception()));
        }
        source.checkMayChangeTransaction();
        coordinator.endNotifier().run(groups.state(partition));
        ProducerAndTransactionNumber transaction =
                ((ResultOrError.Success<ProducerAndTransactionNumber>) joined).value();
        return groups.writer()
                .inTransaction(
                        new Transaction(data.transactionalId(), adds, transaction),
                        () -> coordinator
                                .service()
                                .commitTransactionalOffsets(source.context(), data, BufferSupplier.NO_CACHING))
                .thenApply(committed -> withKnownErrors(
                        request.version(), response.merge(committed).build()));
    }

    /** Returns the requested partitions that can be committed. Adds an error to the response for each other one. */
    private List<TxnOffsetCommitRequestTopic> accepted(
            RunningCoordinator coordinator,
            TxnOffsetCommitRequest request,
            EntryPermissions permissions,
            TxnOffsetCommitResponse.Builder response) {
        String group = request.data().groupId();
        OffsetMemory memory = groups.state(coordinator, group).offsetMemory();
        OffsetCommitSize size = new OffsetCommitSize(group);
        boolean hasCapacity = memory.hasCapacityForPending();
        List<TxnOffsetCommitRequestTopic> accepted = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic asked : request.data().topics()) {
            List<Integer> partitions = asked.partitions().stream()
                    .map(TxnOffsetCommitRequestPartition::partitionIndex)
                    .toList();
            ResultOrError<Topic> found = permissions.topic(
                    asked.name(),
                    asked.topicId(),
                    () -> GroupOffsetRequestHandlers.findForCommit(
                            coordinator,
                            topicAdmin,
                            asked.name(),
                            asked.topicId(),
                            partitions,
                            memory.hasAny(group, asked.name(), partitions)));
            if (!(found instanceof ResultOrError.Success<Topic>(Topic topic))) {
                response.addPartitions(
                        asked.topicId(),
                        asked.name(),
                        asked.partitions(),
                        TxnOffsetCommitRequestPartition::partitionIndex,
                        GroupOffsetRequestHandlers.error(found));
                continue;
            }
            TxnOffsetCommitRequestTopic valid = new TxnOffsetCommitRequestTopic()
                    .setName(topic.name().value())
                    .setTopicId(TopicNameResolver.uuid(topic.id()));
            for (TxnOffsetCommitRequestPartition partition : asked.partitions()) {
                int index = partition.partitionIndex();
                if (!topic.hasPartition(index)) {
                    response.addPartition(valid.topicId(), valid.name(), index, Errors.UNKNOWN_TOPIC_OR_PARTITION);
                } else if (!hasCapacity
                        || !memory.hasCapacityFor(group, valid.name(), index, partition.committedMetadata())) {
                    response.addPartition(valid.topicId(), valid.name(), index, Errors.INVALID_COMMIT_OFFSET_SIZE);
                } else {
                    size.add(valid.name(), partition.committedMetadata());
                    valid.partitions().add(partition.duplicate());
                }
            }
            if (!valid.partitions().isEmpty()) {
                accepted.add(valid);
            }
        }
        return accepted;
    }

    private static Errors error(TxnOffsetCommitRequest request, KafkaError error) {
        if (error == KafkaError.CONCURRENT_TRANSACTIONS) {
            // The producer's previous transaction has not ended yet. Return an error that makes the client retry.
            return request.version() >= FIRST_VERSION_WITH_LOADING
                    ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                    : Errors.COORDINATOR_NOT_AVAILABLE;
        }
        return error == KafkaError.INVALID_TXN_STATE && request.version() == VERSION_WITH_ABORTABLE
                ? Errors.TRANSACTION_ABORTABLE
                : RetriedErrors.replacingStorageError(request.apiKey(), error.code());
    }

    private static AbstractResponse withKnownErrors(short version, TxnOffsetCommitResponse response) {
        if (version < FIRST_VERSION_WITH_LOADING) {
            response.data().topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(partition -> partition.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                    .forEach(partition -> partition.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code()));
        }
        return response;
    }
}
