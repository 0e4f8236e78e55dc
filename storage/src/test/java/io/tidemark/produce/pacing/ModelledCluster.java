package io.tidemark.produce.pacing;

import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.stream.Stream;

/**
 * Servers with a real {@link FlushSchedule}, and a model of the queue and of AWS behind it. One thread runs all events,
 * so minutes of traffic take a moment. Times are in milliseconds.
 */
final class ModelledCluster {
    private static final double NETWORK_MS = 0.5;

    /** The time to send a batch, and again to validate it. Other requests queue behind a large one. */
    private static final double BATCH_MS = 0.05;

    private static final double ITEM_MS = 5;
    private static final double MAX_GATHER_MS = 3;
    private static final int MAX_UPLOADS = 3;
    private static final int SMALL_OBJECT_BYTES = 4_000;

    // Dollars a month, for one request in each second.
    private static final double PUT_DOLLARS = 13.1;
    private static final double SMALL_KILOBYTE_DOLLARS = 3.3;
    private static final double HEAD_DOLLARS = 2.2;

    /** For the clients. The stores have their own, so that two runs with one seed have the same records. */
    final Random random;

    final List<Server> servers;

    private final int intervalMs;
    private final OptionalInt maxEarlyFlushes;
    private final Random storeRandom;
    private final Queue<Event> events = new PriorityQueue<>();
    private double now;
    private long eventCount;
    private boolean holdsEverything;
    private Counts counts = new Counts();

    private record Event(double time, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time == other.time ? Long.compare(number, other.number) : Double.compare(time, other.time);
        }
    }

    /** What has happened in a part of a run. */
    static final class Counts {
        long records;
        long flushes;
        double longestWaitMs;
        private final List<Double> waitsMs = new ArrayList<>();

        /** The price of the writes. Only its ratio to that of an equally long run has a meaning. */
        double bill;

        /** Records that the application has sent together count once. */
        double medianWaitMs() {
            return waitsMs.stream()
                    .sorted()
                    .skip(waitsMs.size() / 2)
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** One batch of a request. */
    record Batch(PartitionId partition, int records, int uncompressedBytes, int storedBytes) {}

    ModelledCluster(int intervalMs, int serverCount, long seed) {
        this(intervalMs, serverCount, seed, OptionalInt.empty());
    }

    ModelledCluster(int intervalMs, int serverCount, long seed, OptionalInt maxEarlyFlushes) {
        this.maxEarlyFlushes = maxEarlyFlushes;
        this.intervalMs = intervalMs;
        this.random = new Random(new Random(seed).nextLong());
        this.storeRandom = new Random(random.nextLong());
        this.now = random.nextDouble(1e8);
        this.servers = Stream.generate(Server::new).limit(serverCount).toList();
    }

    /** Treats all clients as if they had {@code acks=0}, and lets all commits wait. That gives the lowest bill. */
    ModelledCluster holdingEverything() {
        holdsEverything = true;
        return this;
    }

    double now() {
        return now;
    }

    void after(double ms, Runnable action) {
        events.add(new Event(now + ms, eventCount++, action));
    }

    Counts run(double ms) {
        counts = new Counts();
        double end = now + ms;
        while (!events.isEmpty() && events.element().time() < end) {
            Event next = events.remove();
            now = next.time();
            next.action().run();
        }
        now = end;
        return counts;
    }

    void acknowledged(int records, double sentAt) {
        counts.records += records;
        counts.waitsMs.add(now - sentAt);
        counts.longestWaitMs = Math.max(counts.longestWaitMs, now - sentAt);
    }

    private static final class Request {
        private final Connection connection;
        private final DoubleConsumer whenAnswered;
        private final FlushSchedule.Request scheduled;
        private int waiting;
        private int unfinished;
        private double pauseMs;

        Request(Connection connection, FlushSchedule.Request scheduled, int batches, DoubleConsumer whenAnswered) {
            this.connection = connection;
            this.scheduled = scheduled;
            this.whenAnswered = whenAnswered;
            this.waiting = batches;
            this.unfinished = batches;
        }
    }

    private record Queued(Request request, Batch batch) {}

    private record Commit(Set<PartitionId> partitions, Runnable whenAnswered) {}

    final class Connection {
        private final Server server;
        private final Sender sender;
        private final ClientPace pace = new ClientPace(Duration.ofMillis(intervalMs));
        private final Deque<Request> unanswered = new ArrayDeque<>();
        private double sendsUntil;

        Connection(Server server, Optional<String> transactionalId, boolean isOnLane) {
            this.server = server;
            this.sender =
                    new Sender("", transactionalId, !holdsEverything, isOnLane, /* isThrottled= */ false, _ -> {});
        }

        /** @param whenAnswered gets the pause that the server asks for */
        void send(List<Batch> batches, DoubleConsumer whenAnswered) {
            double workMs = BATCH_MS * (batches.size() - 1);
            sendsUntil = Math.max(sendsUntil, now) + workMs;
            after(sendsUntil - now + NETWORK_MS, () -> {
                Request request =
                        new Request(this, server.schedule.arrived(pace, sender), batches.size(), whenAnswered);
                unanswered.add(request);
                server.busyUntil = Math.max(server.busyUntil, now) + workMs;
                after(server.busyUntil - now, () -> server.receive(request, batches));
            });
        }

        private void answerInOrder() {
            while (!unanswered.isEmpty() && unanswered.getFirst().unfinished == 0) {
                Request first = unanswered.removeFirst();
                after(NETWORK_MS, () -> first.whenAnswered.accept(first.pauseMs));
            }
        }
    }

    final class Server implements FlushSchedule.Queue {
        private final Map<PartitionId, List<Queued>> waiting = new LinkedHashMap<>();
        private final Set<PartitionId> due = new LinkedHashSet<>();
        private final List<Commit> commits = new ArrayList<>();
        private final FlushSchedule schedule;
        private int uploads;
        private double busyUntil;
        private boolean isMarkerIntervalRunning;

        Server() {
            double clockErrorMs = storeRandom.nextDouble(-2, 2);
            this.schedule = new FlushSchedule(
                    new Timing(Duration.ofMillis(intervalMs), Duration.ofMillis(20), maxEarlyFlushes),
                    () -> Instant.EPOCH.plusNanos((long) ((now + clockErrorMs) * 1e6)),
                    this,
                    (delay, step) -> after((double) delay.toMillis() + storeRandom.nextDouble(0.5), () -> {
                        step.run();
                        flushIfDue();
                    }));
        }

        Connection connect(Optional<String> transactionalId, boolean isOnLane) {
            return new Connection(this, transactionalId, isOnLane);
        }

        private void receive(Request request, List<Batch> batches) {
            Map<PartitionId, Integer> bytes = new LinkedHashMap<>();
            long records = 0;
            for (Batch batch : batches) {
                waiting.computeIfAbsent(batch.partition(), _ -> new ArrayList<>())
                        .add(new Queued(request, batch));
                bytes.put(batch.partition(), batch.uncompressedBytes());
                records += batch.records();
            }
            schedule.queued(
                    request.scheduled, new ClientPace.Batches(bytes, records, () -> request.waiting > 0), false);
            if (!due.isEmpty()) {
                // Requests that arrive together share a flush. Without an interval, so do those of one window.
                double restOfWindowMs = intervalMs == 0 && batches.size() > 1
                        ? Math.max(busyUntil, request.connection.sendsUntil + NETWORK_MS) - now
                        : 0;
                after(0.1 + Math.max(0, Math.min(restOfWindowMs, MAX_GATHER_MS)), this::flushIfDue);
            }
        }

        @Override
        public void makeDue(PartitionId partition) {
            if (waiting.containsKey(partition)) {
                due.add(partition);
            }
        }

        @Override
        public boolean makeAllDueExcept(Set<PartitionId> skipped) {
            waiting.keySet().stream().filter(id -> !skipped.contains(id)).forEach(due::add);
            return !waiting.isEmpty();
        }

        @Override
        public boolean takeThrottled() {
            return false;
        }

        private void flushIfDue() {
            if (due.isEmpty() || uploads == MAX_UPLOADS) {
                return;
            }
            List<Queued> taken = new ArrayList<>();
            due.forEach(partition -> taken.addAll(waiting.remove(partition)));
            taken.forEach(queued -> queued.request().waiting--);
            int bytes = taken.stream()
                    .mapToInt(queued -> queued.batch().storedBytes())
                    .sum();
            boolean isSmall = bytes <= SMALL_OBJECT_BYTES;
            counts.bill += isSmall ? SMALL_KILOBYTE_DOLLARS * Math.ceil(bytes / 1_000.0) : PUT_DOLLARS;
            counts.bill += HEAD_DOLLARS * due.size();
            due.clear();
            counts.flushes++;
            uploads++;
            double meanMs = isSmall ? ITEM_MS : 60;
            after(meanMs * (0.8 + 0.2 * storeRandom.nextExponential()), () -> {
                uploads--;
                after(ITEM_MS, () -> taken.forEach(this::finish));
                flushIfDue();
            });
        }

        private void finish(Queued queued) {
            if (--queued.request().unfinished == 0) {
                Duration pause = schedule.answered(queued.request().scheduled);
                queued.request().pauseMs = holdsEverything ? 0 : (double) pause.toMillis();
                queued.request().connection.answerInOrder();
            }
        }

        /** Stores the decision, and then the markers, as {@code CommitMarkerQueue} does. */
        void commit(String transactionalId, Set<PartitionId> partitions, Runnable whenAnswered) {
            boolean waits = schedule.transactionEnds(transactionalId) || holdsEverything;
            Commit commit = new Commit(partitions, () -> {
                schedule.transactionAnswered(transactionalId);
                after(NETWORK_MS, whenAnswered);
            });
            after(NETWORK_MS + ITEM_MS, () -> {
                if (!waits) {
                    writeMarkers(List.of(commit));
                    return;
                }
                commits.add(commit);
                if (!isMarkerIntervalRunning) {
                    endMarkerInterval();
                }
            });
        }

        private void endMarkerInterval() {
            isMarkerIntervalRunning = !commits.isEmpty();
            if (isMarkerIntervalRunning) {
                after((double) schedule.nextInterval().toMillis(), this::endMarkerInterval);
            }
            writeMarkers(commits);
            commits.clear();
        }

        private void writeMarkers(List<Commit> together) {
            Set<PartitionId> partitions = new HashSet<>();
            for (Commit commit : together) {
                partitions.addAll(commit.partitions());
                after(2 * ITEM_MS, commit.whenAnswered());
            }
            counts.bill += HEAD_DOLLARS * partitions.size();
        }
    }
}
