package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedProducer.Given;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.ConditionWaiter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.protocol.Errors;

/**
 * Transactional producer that sends random requests to a broker and to Tidemark. Some requests are invalid on purpose.
 * If an answer is CONCURRENT_TRANSACTIONS, repeats the request. Used by one thread.
 */
final class RandomTransactionalProducer {
    private static final int TIMEOUT_MS = 600_000;
    private static final int NONE = ComparedProducer.NONE;
    private static final long LATEST = -1;

    private final String transactionalId;
    private final KafkaAndTidemarkLog both;
    private final String topic;
    private final RandomGenerator random;
    private final KafkaOrTidemarkProducer broker;
    private final KafkaOrTidemarkProducer tidemark;
    private final List<EarlierBatch> sent = new ArrayList<>();
    private int epoch;
    private int abortedEpoch = NONE;
    private int nextSequence;

    /** Whether this producer has an open transaction. The first accepted batch opens it. */
    private boolean open;

    /**
     * A request with the responses of Kafka and Tidemark, as text. The text omits producer ids, because Kafka and
     * Tidemark assign different ones.
     */
    record RequestWithResponses(String request, String broker, String tidemark) {}

    private record EarlierBatch(int epoch, int sequence, boolean transactional, RawBatch records) {}

    RandomTransactionalProducer(
            String transactionalId, KafkaAndTidemarkLog both, String topic, RandomGenerator random) {
        this.transactionalId = transactionalId;
        this.both = both;
        this.topic = topic;
        this.random = random;
        this.broker = new KafkaOrTidemarkProducer(
                new KafkaProducerCalls(KafkaBroker.running().connect()));
        this.tidemark = new KafkaOrTidemarkProducer(tidemarkCalls(both, random.nextLong()));
    }

    private static ComparedProducer tidemarkCalls(KafkaAndTidemarkLog both, long seed) {
        Optional<KafkaConnection> connection = both.connection();
        if (connection.isPresent()) {
            return new KafkaProducerCalls(connection.get());
        }
        return new TidemarkProducerCalls(both.stores().tidemark(both.clock(), seed));
    }

    boolean has(long producerId, boolean brokers) {
        return (brokers ? broker : tidemark).gave(producerId);
    }

    /**
     * Sends InitProducerId to Kafka and Tidemark, sometimes with a stale epoch. Never sends a stale epoch while a
     * transaction is open, because the results would differ. Kafka would abort the transaction, but Tidemark keeps it
     * open on purpose.
     *
     * @param includeIdAndEpoch whether the request contains a producer id and an epoch
     */
    RequestWithResponses begin(boolean includeIdAndEpoch) {
        int epochNamed = includeIdAndEpoch ? epoch - (open ? 0 : random.nextInt(2)) : NONE;
        return ended(
                "InitProducerId, named " + epochNamed,
                side -> side.calls()
                        .init(
                                Optional.of(transactionalId),
                                TIMEOUT_MS,
                                epochNamed < 0 ? NONE : side.producerId(),
                                epochNamed < 0 ? NONE : epochNamed));
    }

    RequestWithResponses end(boolean committed) {
        return end(epoch, committed);
    }

    /**
     * Sends EndTxn with a random, often wrong epoch. Never commits the transaction that was just aborted, because Kafka
     * and Tidemark reject that with different errors.
     */
    RequestWithResponses endWithWrongEpoch() {
        int ending = Math.max(0, epoch - 2 + random.nextInt(4));
        boolean wasJustAborted = !open && ending == abortedEpoch && ending == epoch - 1;
        return end(ending, random.nextBoolean() && !wasJustAborted);
    }

    private RequestWithResponses end(int ending, boolean committed) {
        if (!committed && ending == epoch) {
            abortedEpoch = ending;
        }
        return ended(
                "EndTxn " + ending + ", committed " + committed,
                side -> side.calls().end(transactionalId, side.producerId(), ending, committed));
    }

    /**
     * Sends a request that may end a transaction, first to Kafka and then to Tidemark. If Kafka writes a marker, sets
     * Tidemark's clock to its timestamp, so that both markers are equal.
     */
    private RequestWithResponses ended(String request, Function<KafkaOrTidemarkProducer, Given> call) {
        long high = both.broker().listOffset(topic, LATEST).offset();
        Given given = asked(call, broker);
        boolean moved =
                given.error() == Errors.NONE && (given.epoch() != epoch || broker.producerId() != given.producerId());
        both.clock().setMillis(ManualClock.atSystemTime().millis());
        if (moved && open) {
            Bytes marker = both.broker().marker(topic, high);
            both.clock().setMillis(ByteBuffer.wrap(marker.toByteArray()).getLong(RawBatch.MAX_TIMESTAMP));
        }
        if (moved) {
            epoch = given.epoch();
            nextSequence = 0;
            open = false;
        }
        return new RequestWithResponses(request, broker.describe(given), tidemark.describe(asked(call, tidemark)));
    }

    private static Given asked(Function<KafkaOrTidemarkProducer, Given> call, KafkaOrTidemarkProducer side) {
        return ConditionWaiter.until(() -> call.apply(side), given -> given.error() != Errors.CONCURRENT_TRANSACTIONS);
    }

    RequestWithResponses write(long... timestampsMs) {
        RequestWithResponses told = send(new EarlierBatch(epoch, nextSequence, true, RawBatch.of(timestampsMs)));
        if (told.broker().equals(Errors.NONE.name())) {
            nextSequence += timestampsMs.length;
            open = true;
        }
        return told;
    }

    /**
     * Sends one of the last accepted batches again, like a late retry. The transaction of this batch may have ended
     * meanwhile.
     */
    RequestWithResponses writeAgain() {
        return sent.isEmpty() ? write(5) : send(sent.get(sent.size() - 1 - random.nextInt(Math.min(7, sent.size()))));
    }

    /**
     * Sends a batch with one random mistake: a wrong epoch, a wrong sequence number or no transactional flag. Chooses
     * only mistakes for which Kafka and Tidemark must give the same response.
     *
     * <p>If no transaction is open, sometimes sends a valid batch instead.
     */
    RequestWithResponses writeInvalidBatch(long... timestampsMs) {
        return switch (random.nextInt(3)) {
            case 0 -> send(new EarlierBatch(epoch - 1, 0, true, RawBatch.of(timestampsMs)));
            case 1 ->
                send(
                        open
                                ? new EarlierBatch(
                                        epoch, nextSequence + 1 + random.nextInt(3), true, RawBatch.of(timestampsMs))
                                : new EarlierBatch(epoch + 1, 0, true, RawBatch.of(timestampsMs)));
            default ->
                open
                        ? send(new EarlierBatch(epoch, nextSequence, false, RawBatch.of(timestampsMs)))
                        : write(timestampsMs);
        };
    }

    private RequestWithResponses send(EarlierBatch batch) {
        if (batch.epoch() < 0) {
            return new RequestWithResponses("", "no such epoch", "no such epoch");
        }
        both.clock().setMillis(ManualClock.atSystemTime().millis());
        RequestWithResponses told = new RequestWithResponses(
                "Produce " + batch.epoch() + " from " + batch.sequence() + (batch.transactional() ? "" : " outside"),
                send(broker, batch),
                send(tidemark, batch));
        if (told.broker().equals(Errors.NONE.name())) {
            sent.add(batch);
        }
        return told;
    }

    private String send(KafkaOrTidemarkProducer side, EarlierBatch batch) {
        RawBatch raw = batch.records().by(side.producerId(), batch.epoch(), batch.sequence());
        Bytes bytes = batch.transactional() ? KafkaAndTidemarkProducer.transactional(raw) : raw.bytes();
        Optional<String> id = batch.transactional() ? Optional.of(transactionalId) : Optional.empty();
        return ConditionWaiter.until(
                        () -> side.calls().produce(topic, id, bytes), error -> error != Errors.CONCURRENT_TRANSACTIONS)
                .name();
    }
}
