package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.InputRecord;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** Collects the records of a part in batches, and sends them while the file is read: one at a time for each partition. */
final class BatchSender implements AutoCloseable {
    private static final int SENDERS = 8;
    private static final long MAX_BATCH_BYTES = 1_000_000;

    /** All partitions together collect this much, and as much can be on its way. */
    private static final long BUFFER_BYTES = 32 << 20;

    /** What a record or header needs in memory, besides its content. It needs less in a batch. */
    private static final int OBJECT_BYTES = 150;

    private final ExecutorService senders = Executors.newFixedThreadPool(SENDERS);
    private final Part.Producer producer;
    private final List<Partition> partitions;
    private final long batchBytes;

    BatchSender(ApiClient api, TargetTopic topic, Part.Producer producer, Clock clock) {
        this.producer = producer;
        this.partitions = IntStream.range(0, producer.startOffsets().size())
                .mapToObj(number -> new Partition(new PartitionWriter(api, topic, number, producer, clock)))
                .toList();
        long allowed = topic.number("max.message.bytes") - TargetTopic.OVERHEAD_BYTES;
        this.batchBytes = Math.min(Math.min(MAX_BATCH_BYTES, allowed), BUFFER_BYTES / partitions.size());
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

    private final class Partition {
        private final PartitionWriter writer;
        private final List<InputRecord> collected = new ArrayList<>();
        private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);
        private long collectedBytes;
        private long sent;

        Partition(PartitionWriter writer) {
            this.writer = writer;
        }

        void add(InputRecord input) {
            long sizeBytes = input.record().payloadBytes()
                    + OBJECT_BYTES * (1L + input.record().headers().size());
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
            await();
            List<InputRecord> batch = List.copyOf(collected);
            long firstNumber = sent;
            sending = CompletableFuture.runAsync(() -> writer.write(firstNumber, batch), senders);
            sent += batch.size();
            collected.clear();
            collectedBytes = 0;
        }

        void await() {
            CommandFailure.await(sending);
        }
    }
}
