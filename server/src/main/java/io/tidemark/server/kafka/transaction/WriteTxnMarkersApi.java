package io.tidemark.server.kafka.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.log.PartitionOffsetsAndSizeReader.ActiveProducer;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.topic.TopicName;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.TransactionCoordinator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/**
 * Answers WriteTxnMarkers requests, which {@code kafka-transactions abort} sends. The request names partitions, but the
 * whole transaction is aborted. Otherwise its producer could still commit the records in the other partitions.
 */
public final class WriteTxnMarkersApi {
    private final PartitionOffsetsAndSizeReader partitionStatus;
    private final TransactionCoordinator coordinator;

    public WriteTxnMarkersApi(PartitionOffsetsAndSizeReader partitionStatus, TransactionCoordinator coordinator) {
        this.partitionStatus = partitionStatus;
        this.coordinator = coordinator;
    }

    public AbstractResponse answer(WriteTxnMarkersRequest request, ClientRequestContext source) {
        Map<Long, Map<TopicPartition, Errors>> errors = new HashMap<>();
        for (TxnMarkerEntry marker : request.markers()) {
            Map<TopicPartition, Errors> ofProducer = errors.computeIfAbsent(marker.producerId(), _ -> new HashMap<>());
            marker.partitions()
                    .forEach(partition -> ofProducer.put(partition, error(abort(marker, partition, source))));
        }
        return new WriteTxnMarkersResponse(errors);
    }

    private ResultOrError<?> abort(TxnMarkerEntry marker, TopicPartition partition, ClientRequestContext source) {
        if (marker.transactionResult() == TransactionResult.COMMIT) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST, "A transaction can only be committed by its producer.");
        }
        ResultOrError<List<ActiveProducer>> producers = TopicName.parse(partition.topic())
                .then(name ->
                        partitionStatus.producers(new io.tidemark.topic.TopicPartition(name, partition.partition())));
        boolean isOpen = producers instanceof ResultOrError.Success<List<ActiveProducer>> found
                && found.value().stream()
                        .anyMatch(active -> active.producer().producerId() == marker.producerId()
                                && active.transactionStart().isPresent());
        if (!isOpen) {
            return producers;
        }
        return transactionalId(marker.producerId())
                .then(id -> coordinator.endTransaction(new EndTransactionRequest(
                        id,
                        marker.producerId(),
                        marker.producerEpoch(),
                        /* committed= */ false,
                        /* newEpoch= */ true,
                        source.transactionDeadline())));
    }

    private ResultOrError<String> transactionalId(long producerId) {
        List<String> ids = new ArrayList<>();
        coordinator.forEach(transaction -> {
            if (transaction.producer().producerId() == producerId) {
                ids.add(transaction.transactionalId());
            }
        });
        return ids.isEmpty()
                ? ResultOrError.failure(
                        KafkaError.INVALID_PRODUCER_ID_MAPPING,
                        "This producer does not belong to any transactional id.")
                : ResultOrError.of(ids.get(0));
    }

    private static Errors error(ResultOrError<?> result) {
        return Errors.forCode(TransactionErrorCodes.code(ApiKeys.WRITE_TXN_MARKERS, result, false));
    }
}
