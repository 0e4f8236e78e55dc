package io.tidemark.server.kafka.transaction;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionDescription;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;

/** Answers DescribeTransactions requests. */
public final class DescribeTransactionsApi {
    private static final long NOT_STARTED = -1;
    private static final int PARTITION_BYTES = 100;

    private final TransactionCoordinator coordinator;

    public DescribeTransactionsApi(TransactionCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    public AbstractResponse answer(DescribeTransactionsRequest request, ClientRequestContext source) {
        DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
        request.data().transactionalIds().stream()
                .distinct()
                .forEach(id -> response.transactionStates().add(describe(id, source)));
        return new DescribeTransactionsResponse(response);
    }

    private TransactionState describe(String id, ClientRequestContext source) {
        EntryPermissions permissions = source.entries();
        TransactionState state = new TransactionState().setTransactionalId(id);
        if (!permissions.allows(TRANSACTIONAL_ID, id)) {
            return state.setErrorCode(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
        }
        ResultOrError<TransactionDescription> answer = coordinator.describe(id);
        if (answer instanceof ResultOrError.Failure<TransactionDescription> refused) {
            return state.setErrorCode(refused.details().error().code());
        }
        TransactionDescription found = ((ResultOrError.Success<TransactionDescription>) answer).value();
        source.responseSize().add((long) found.partitions().size() * PARTITION_BYTES);
        state.setTransactionState(found.state())
                .setTransactionTimeoutMs((int) found.timeout().toMillis())
                .setTransactionStartTimeMs(
                        found.startedAt().map(Instant::toEpochMilli).orElse(NOT_STARTED))
                .setProducerId(found.producer().producerId())
                .setProducerEpoch(found.producer().epoch());
        found.partitions().stream()
                .filter(partition ->
                        permissions.allowsQuietly(TOPIC, partition.topic().value()))
                .forEach(partition -> add(state, partition));
        return state;
    }

    private static void add(TransactionState state, TopicPartition partition) {
        String name = partition.topic().value();
        Optional<TopicData> known = Optional.ofNullable(state.topics().find(name));
        TopicData topic = known.orElseGet(() -> {
            TopicData added = new TopicData().setTopic(name);
            state.topics().add(added);
            return added;
        });
        topic.partitions().add(partition.partition());
    }
}
