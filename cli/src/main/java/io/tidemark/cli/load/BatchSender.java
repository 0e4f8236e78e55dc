package io.tidemark.cli.load;

import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.load.PartitionWriter.Receipt;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** Collects the records of a part in batches, and sends them while the file is read. */
final class BatchSender implements AutoCloseable {
    private static final int SENDERS = 8;

    /** A partition knows a repeated batch only among the last five of its producer. */
    private static final int MAX_IN_FLIGHT = 4;

    private static final long MAX_BATCH_BYTES = 1_000_000;

    /** All partitions together collect this much, and as much can be on its way. */
    private static final long BUFFER_BYTES = 32 << 20;

    private final ExecutorService senders = Executors.newFixedThreadPool(SENDERS);
    private final Part.Producer producer;
    private final List<Partition> partitions;
    private final long batchBytes;

    /** How many batches of one partition can be on their way. */
    private final int inFlight;

    BatchSender(ApiClient api, TargetTopic topic, Part.Producer producer, Clock clock) {
        this.producer = producer;
        this.partitions = IntStream.range(0, producer.startOffsets().size())
                .mapToObj(number -> new Partition(new PartitionWriter(api, topic, number, producer, clock)))
                .toList();
        long allowed = topic.number("max.message.bytes") - TargetTopic.OVERHEAD_BYTES;
        this.batchBytes = Math.min(Math.min(MAX_BATCH_BYTES, allowed), BUFFER_BYTES / partitions.size());
        this.inFlight = Math.clamp(SENDERS / partitions.size(), 1, MAX_IN_FLIGHT);
    }

    /** Takes the record with this number in its file. */
    void add(long number, InputRecord input) {
        partitions.get(producer.partitionOf(number, input)).add(input);
    }

    /** Sends the rest, and returns how many records this run has written. */
    long finish() {
        partitions.forEach(Partition::send);
        partitions.forEach(Partition::await);
        return partitions.stream()
                .mapToLong(partition -> partition.writer.written())
                .sum();
    }

    @Override
    public void close() {
        senders.shutdownNow();
    }

    private record Ahead(long firstNumber, List<InputRecord> batch, CompletableFuture<Optional<Receipt>> receipt) {}

    /** Has one batch on its way alone, or some ahead of each other. */
    private final class Partition {
        private final PartitionWriter writer;
        private final List<InputRecord> collected = new ArrayList<>();
        private final Queue<Ahead> ahead = new ArrayDeque<>();
        private CompletableFuture<Void> alone = CompletableFuture.completedFuture(null);
        private long collectedBytes;
        private long sent;

        Partition(PartitionWriter writer) {
            this.writer = writer;
        }

        void add(InputRecord input) {
            long sizeBytes = input.memoryBytes();
            if (collectedBytes + sizeBytes > batchBytes) {
                send();
            }
            collected.add(input);
            collectedBytes += sizeBytes;
            if (sizeBytes > batchBytes) {
                // Large records of many partitions would not fit into memory together.
                send();
                await();
            }
        }

        void send() {
            if (collected.isEmpty()) {
                return;
            }
            List<InputRecord> batch = List.copyOf(collected);
            long firstNumber = sent;
            awaitAllBut(inFlight - 1);
            if (writer.maySendAhead()) {
                ahead.add(new Ahead(
                        firstNumber, batch, supplyAsync(() -> writer.sendAhead(firstNumber, batch), senders)));
            } else {
                await();
                alone = runAsync(() -> writer.write(firstNumber, batch), senders);
            }
            sent += batch.size();
            collected.clear();
            collectedBytes = 0;
        }

        void await() {
            awaitAllBut(0);
        }

        private void awaitAllBut(int batches) {
            CommandFailure.await(alone);
            while (ahead.size() > batches) {
                Ahead oldest = ahead.remove();
                writer.finishAhead(oldest.firstNumber(), oldest.batch(), CommandFailure.await(oldest.receipt()));
            }
        }
    }
}
