package io.tidemark.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.TransactionalId;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Sample {@link TransactionItem}s, one for each transaction state. They use the transactional id {@code payments},
 * producer id 7 and epoch 5.
 */
final class TransactionItemSamples {
    static final TransactionalId ID = new TransactionalId("payments");
    static final Instant NOW = Instant.ofEpochMilli(1_790_000_000_000L);
    static final Instant STARTED = NOW.minusSeconds(20);
    static final ProducerEpoch CURRENT = epoch(7, 5);
    static final ProducerEpoch PREVIOUS = epoch(7, 4);
    static final PartitionInTransaction P0 = partition(0);
    static final PartitionInTransaction P1 = partition(1);

    /** Stub for the allocator of producer ids. */
    static final LongSupplier NEW_PRODUCER_ID = () -> 900;

    /** Source of producer ids that fails the test if it is called. For cases that must not allocate a new id. */
    static final LongSupplier NO_NEW_PRODUCER_ID = () -> {
        throw new AssertionError("a producer id was taken");
    };

    private TransactionItemSamples() {}

    static TransactionItem item(TransactionState state) {
        return item(CURRENT, state);
    }

    static TransactionItem item(ProducerEpoch next, TransactionState state) {
        return new TransactionItem(ID, next, 40, Duration.ofMinutes(1), state, NOW.minusSeconds(10), 77);
    }

    static TransactionState empty() {
        return new TransactionState.Empty(Optional.empty());
    }

    static TransactionState emptyWithPreviousEpoch() {
        return new TransactionState.Empty(Optional.of(PREVIOUS));
    }

    static TransactionState.Ongoing ongoing() {
        return new TransactionState.Ongoing(STARTED, Set.of(P0));
    }

    static TransactionState.Prepare prepare(boolean committed) {
        return new TransactionState.Prepare(PREVIOUS, committed, STARTED, Set.of(P0));
    }

    static TransactionState.Complete complete(boolean committed) {
        return new TransactionState.Complete(PREVIOUS, committed);
    }

    /**
     * Returns the transaction state with this Kafka name. The extra name {@code Empty+} means an {@code Empty} state
     * that also stores the producer's previous epoch. The coordinator needs that epoch to recognize a retry of
     * InitProducerId.
     */
    static TransactionState named(String name) {
        return switch (name) {
            case "Empty" -> empty();
            case "Empty+" -> emptyWithPreviousEpoch();
            case "Ongoing" -> ongoing();
            case "PrepareCommit" -> prepare(true);
            case "PrepareAbort" -> prepare(false);
            case "CompleteCommit" -> complete(true);
            case "CompleteAbort" -> complete(false);
            default -> throw new IllegalArgumentException(name);
        };
    }

    static ProducerEpoch epoch(long producerId, int epoch) {
        return new ProducerEpoch(producerId, (short) epoch);
    }

    static PartitionInTransaction partition(int number) {
        return new PartitionInTransaction(
                new TopicName("orders"),
                new PartitionId(TopicId.parse("0f8fad5b-d9cb-469f-a165-70867728950e"), number));
    }

    /** Formats a decision of the transaction coordinator as short text, for assertions. */
    static String summary(TransactionCoordinatorDecision decision) {
        if (decision instanceof TransactionCoordinatorDecision.RejectRequest refused) {
            return refused.details().error().name();
        }
        if (decision instanceof TransactionCoordinatorDecision.FinishFirst) {
            return "finish first";
        }
        if (decision instanceof TransactionCoordinatorDecision.AlreadyDone done) {
            return "already done " + done.item().next();
        }
        TransactionItem written = ((TransactionCoordinatorDecision.WriteState) decision).item();
        return written.state().text() + " " + written.next();
    }

    static KafkaError error(TransactionCoordinatorDecision decision) {
        return ((TransactionCoordinatorDecision.RejectRequest) decision)
                .details()
                .error();
    }

    static TransactionItem written(TransactionCoordinatorDecision decision) {
        return ((TransactionCoordinatorDecision.WriteState) decision).item();
    }
}
