package io.tidemark.server.kafka.group;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.BufferSupplier;

/** Answers TxnOffsetCommit requests: offset commits that take effect when their transaction is committed. */
final class TxnOffsetCommitApi {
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
        TxnOffsetCommitResponse.Builder response = new TxnOffsetCommitResponse.Builder();
        Map<String, Uuid> topicIds = new HashMap<>();
        TxnOffsetCommitRequestData data = request.data()
                .duplicate()
                .setTopics(accepted(coordinator, request, source.entries(), response, topicIds));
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
                        new Transaction(data.transactionalId(), adds, transaction, topicIds),
                        () -> coordinator
                                .service()
                                .commitTransactionalOffsets(source.context(), data, BufferSupplier.NO_CACHING))
                .thenApply(committed -> withKnownErrors(
                        request.version(), response.merge(committed).build()));
    }

    /**
     * Returns the requested partitions that can be committed. Adds an error to the response for each other one.
     *
     * @param topicIds receives the id of each topic that exists
     */
    private List<TxnOffsetCommitRequestTopic> accepted(
            RunningCoordinator coordinator,
            TxnOffsetCommitRequest request,
            EntryPermissions permissions,
            TxnOffsetCommitResponse.Builder response,
            Map<String, Uuid> topicIds) {
        String group = request.data().groupId();
        OffsetMemory memory = groups.state(coordinator, group).offsetMemory();
        OffsetCommitSize size = new OffsetCommitSize(group);
        boolean hasRoom = memory.hasRoomForPending();
        List<TxnOffsetCommitRequestTopic> accepted = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic asked : request.data().topics()) {
            List<Integer> partitions = asked.partitions().stream()
                    .map(TxnOffsetCommitRequestPartition::partitionIndex)
                    .toList();
            if (!permissions.allows(TOPIC, asked.name())) {
                response.addPartitions(asked.name(), partitions, each -> each, Errors.TOPIC_AUTHORIZATION_FAILED);
                continue;
            }
            Optional<Topic> found = coordinator
                    .topicUpdater()
                    .find(() -> GroupOffsetRequestHandlers.lookUpForCommit(
                            topicAdmin, memory.hasAny(group, asked.name(), partitions), asked.name(), partitions));
            found.ifPresent(topic -> topicIds.put(asked.name(), TopicNameResolver.uuid(topic.id())));
            TxnOffsetCommitRequestTopic valid = new TxnOffsetCommitRequestTopic().setName(asked.name());
            for (TxnOffsetCommitRequestPartition partition : asked.partitions()) {
                int index = partition.partitionIndex();
                if (found.filter(topic -> topic.hasPartition(index)).isEmpty()) {
                    response.addPartition(asked.name(), index, Errors.UNKNOWN_TOPIC_OR_PARTITION);
                } else if (!hasRoom || !memory.hasRoomFor(group, asked.name(), index, partition.committedMetadata())) {
                    response.addPartition(asked.name(), index, Errors.INVALID_COMMIT_OFFSET_SIZE);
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
