package io.tidemark.cli.records;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.client.page.ReadRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads several partitions by offset, and hands their records to one printer. */
record PartitionMixer(List<PartitionTail> partitions, Printer printer) {
    /** Up to this many partitions have a waiting request each. More are polled in turn. */
    private static final int MAX_REQUESTS = 16;

    private static final Duration POLL_PAUSE = Duration.ofSeconds(1);
    private static final Duration GROWTH_PAUSE = Duration.ofSeconds(5);

    /** The batches that all partitions together ask for, while their records wait for their turn. */
    private static final int WAITING_BYTES = 16 << 20;

    /** Takes the records. Several threads call it. */
    interface Printer {
        /** Returns whether it wants more. */
        boolean print(List<ReadRecord> records);
    }

    private record Waiting(PartitionTail partition, Deque<ReadRecord> records) {
        /** A partition that must read comes first, because its next record can have any time. */
        long timeMs() {
            return records.isEmpty() ? Long.MIN_VALUE : records.element().timestampMs();
        }
    }

    /** Reads up to where each partition ended at first. Returns whether the printer wants more. */
    boolean readToEnds(boolean isByTime) {
        Queue<Waiting> queue =
                new PriorityQueue<>(Comparator.comparingLong((Waiting waiting) -> isByTime ? waiting.timeMs() : 0)
                        .thenComparingInt(waiting -> waiting.partition().number()));
        partitions.forEach(partition -> queue.add(new Waiting(partition, new ArrayDeque<>())));
        List<ReadRecord> ready = new ArrayList<>();
        while (!queue.isEmpty()) {
            Waiting first = queue.remove();
            if (!first.records().isEmpty()) {
                ready.add(first.records().remove());
            } else if (first.partition().isAtEnd()) {
                continue;
            } else if (printer.print(ready)) {
                ready.clear();
                first.records()
                        .addAll(first.partition().nextBeforeEnd(WAITING_BYTES / Math.max(16, partitions.size())));
            } else {
                return false;
            }
            queue.add(first);
        }
        return printer.print(ready);
    }

    /** Reads new records, also of added partitions, until the printer wants no more, the output is closed, or a read fails. */
    void follow() {
        List<PartitionTail> all = new CopyOnWriteArrayList<>(partitions);
        ExecutorService readers = Executors.newCachedThreadPool(task -> {
            // A request that still waits must not delay the end of the process.
            Thread thread = new Thread(task, "follow");
            thread.setDaemon(true);
            return thread;
        });
        try {
            CommandFailure.await(CompletableFuture.anyOf(Stream.<Runnable>concat(
                            IntStream.range(0, MAX_REQUESTS).mapToObj(first -> () -> poll(all, first)),
                            Stream.of(() -> addNewPartitions(all)))
                    .map(task -> CompletableFuture.runAsync(task, readers))
                    .toArray(CompletableFuture<?>[]::new)));
        } finally {
            readers.shutdownNow();
        }
    }

    private static void addNewPartitions(List<PartitionTail> all) {
        while (!Thread.currentThread().isInterrupted()) {
            all.addAll(all.get(0).addedAfter(all.size()));
            LockSupport.parkNanos(GROWTH_PAUSE.toNanos());
        }
    }

    private void poll(List<PartitionTail> all, int first) {
        while (!Thread.currentThread().isInterrupted()) {
            List<PartitionTail> share = IntStream.iterate(first, i -> i < all.size(), i -> i + MAX_REQUESTS)
                    .mapToObj(all::get)
                    .toList();
            boolean isIdle = share.size() != 1;
            for (PartitionTail partition : share) {
                List<ReadRecord> records = partition.next(share.size() == 1 ? PartitionTail.WAIT : Duration.ZERO);
                if (!printer.print(records)) {
                    return;
                }
                isIdle &= records.isEmpty();
            }
            if (isIdle) {
                LockSupport.parkNanos(POLL_PAUSE.toNanos());
            }
        }
    }
}
