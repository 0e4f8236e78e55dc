package io.tidemark.produce.pacing;

import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/** A Kafka client library in a {@link ModelledCluster}: it collects records, and sends them in requests. */
final class ModelledProducer {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final int BATCH_HEADER_BYTES = 70;
    private static final int RECORD_HEADER_BYTES = 10;
    private static final int MAX_REQUEST_BYTES = 1 << 20;

    /**
     * @param window the most unanswered requests on a connection
     * @param hasOnePartitionInARequest such a library takes a random partition. That gives the waits of librdkafka.
     */
    record Library(double lingerMs, int window, int batchBytes, boolean hasOnePartitionInARequest, int lanes) {
        static final Library JAVA = new Library(5, 5, 16_384, false);
        static final Library JAVA_WITHOUT_LINGER = new Library(0, 5, 16_384, false);
        static final Library KAFKAJS = new Library(0, Integer.MAX_VALUE, MAX_REQUEST_BYTES, false);
        static final Library IDEMPOTENT_LIBRDKAFKA = new Library(5, 5, 1_000_000, true);

        Library(double lingerMs, int window, int batchBytes, boolean hasOnePartitionInARequest) {
            this(lingerMs, window, batchBytes, hasOnePartitionInARequest, 1);
        }

        Library withLanes(int count) {
            return new Library(lingerMs, window, batchBytes, hasOnePartitionInARequest, count);
        }
    }

    private final ModelledCluster cluster;
    private final Library library;
    private final int partitions;
    private final Optional<String> transactionalId;
    private final Random keys;
    private final Random choices;
    private final ModelledCluster.Server coordinator;
    private final List<Broker> brokers;
    private final Set<PartitionId> inTransaction = new HashSet<>();
    private double compression = 1;
    private double delayAfterPauseMs;
    private int unacknowledged;
    private Runnable whenFlushed = () -> {};

    /** Records that the application has sent together. They stay in one batch. */
    private record Records(int count, int bytes, double sentAt, Runnable whenAcknowledged) {}

    ModelledProducer(ModelledCluster cluster, Library library, int partitions) {
        this(cluster, library, partitions, Optional.empty());
    }

    ModelledProducer(ModelledCluster cluster, Library library, int partitions, Optional<String> transactionalId) {
        this.cluster = cluster;
        this.library = library;
        this.partitions = partitions;
        this.transactionalId = transactionalId;
        this.keys = new Random(cluster.random.nextLong());
        this.choices = new Random(cluster.random.nextLong());
        this.coordinator = cluster.servers.get(choices.nextInt(cluster.servers.size()));
        this.brokers = IntStream.range(0, library.lanes())
                .boxed()
                .flatMap(_ -> cluster.servers.stream().map(Broker::new))
                .toList();
    }

    /** @param factor how many times smaller a batch becomes */
    void compressBy(double factor) {
        compression = factor;
    }

    /** Lets the client resume so much too late after each pause, as if it were far away. */
    void delayAfterPauses(double ms) {
        delayAfterPauseMs = ms;
    }

    /** Sends a record with a random key. */
    void send(int recordBytes, Runnable whenAcknowledged) {
        send(keys.nextInt(partitions), 1, recordBytes, whenAcknowledged);
    }

    void send(int partition, int count, int recordBytes, Runnable whenAcknowledged) {
        PartitionId id = new PartitionId(TOPIC, partition);
        Broker broker = brokers.get(partition % brokers.size());
        broker.unsent
                .computeIfAbsent(id, _ -> new ArrayDeque<>())
                .add(new Records(count, count * (recordBytes + RECORD_HEADER_BYTES), cluster.now(), whenAcknowledged));
        inTransaction.add(id);
        unacknowledged++;
        broker.linger();
    }

    void flush(Runnable then) {
        if (unacknowledged == 0) {
            then.run();
        } else {
            whenFlushed = then;
        }
    }

    void commit(Runnable then) {
        flush(() -> {
            coordinator.commit(transactionalId.orElseThrow(), Set.copyOf(inTransaction), then);
            inTransaction.clear();
        });
    }

    /** Returns how long the oldest record has waited that is not in a request yet. */
    double oldestUnsentMs() {
        return brokers.stream()
                .flatMap(broker -> broker.unsent.values().stream())
                .mapToDouble(records -> cluster.now() - records.getFirst().sentAt())
                .max()
                .orElse(0);
    }

    private final class Broker {
        private final ModelledCluster.Connection connection;
        private final Map<PartitionId, Deque<Records>> unsent = new LinkedHashMap<>();
        private int inFlight;
        private boolean isLingering;
        private double pauseEnd;

        Broker(ModelledCluster.Server server) {
            this.connection = server.connect(transactionalId, library.lanes() > 1);
        }

        void linger() {
            if (!isLingering && inFlight < library.window()) {
                isLingering = true;
                cluster.after(library.lingerMs(), () -> {
                    isLingering = false;
                    drain();
                });
            }
        }

        private void drain() {
            while (!unsent.isEmpty() && inFlight < library.window() && cluster.now() >= pauseEnd) {
                sendRequest();
            }
        }

        private void sendRequest() {
            List<PartitionId> chosen = List.copyOf(unsent.keySet());
            if (library.hasOnePartitionInARequest()) {
                chosen = List.of(chosen.get(choices.nextInt(chosen.size())));
            }
            List<Records> taken = new ArrayList<>();
            List<ModelledCluster.Batch> batches = new ArrayList<>();
            int requestBytes = 0;
            for (int i = 0; i < chosen.size() && requestBytes + library.batchBytes() <= MAX_REQUEST_BYTES; i++) {
                batches.add(takeBatch(chosen.get(i), taken));
                requestBytes += batches.get(i).storedBytes();
            }
            inFlight++;
            connection.send(batches, pauseMs -> answered(taken, pauseMs));
        }

        private ModelledCluster.Batch takeBatch(PartitionId partition, List<Records> taken) {
            Deque<Records> queue = Objects.requireNonNull(unsent.remove(partition));
            int count = 0;
            int bytes = 0;
            while (!queue.isEmpty() && (count == 0 || bytes + queue.getFirst().bytes() <= library.batchBytes())) {
                count += queue.getFirst().count();
                bytes += queue.getFirst().bytes();
                taken.add(queue.removeFirst());
            }
            if (!queue.isEmpty()) {
                unsent.put(partition, queue);
            }
            return new ModelledCluster.Batch(
                    partition, count, BATCH_HEADER_BYTES + bytes, BATCH_HEADER_BYTES + (int) (bytes / compression));
        }

        private void answered(List<Records> taken, double pauseMs) {
            // librdkafka ignores pauses.
            if (pauseMs > 0 && !library.hasOnePartitionInARequest()) {
                pauseEnd = Math.max(pauseEnd, cluster.now() + (pauseMs + delayAfterPauseMs));
                cluster.after(pauseMs + delayAfterPauseMs, this::drain);
            }
            inFlight--;
            unacknowledged -= taken.size();
            if (!isLingering) {
                drain();
            }
            for (Records records : taken) {
                cluster.acknowledged(records.count(), records.sentAt());
                records.whenAcknowledged().run();
            }
            if (unacknowledged == 0) {
                Runnable then = whenFlushed;
                whenFlushed = () -> {};
                then.run();
            }
        }
    }
}
