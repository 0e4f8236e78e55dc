package io.tidemark.ops.migration.release;

import io.tidemark.ops.migration.release.ReleaseApi.Producer;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Writes every kind of data through the API of a release, with work that crashes have left unfinished. */
public final class SampleWriter {
    /** Has segments, pages, a tail, a raised log start, and timestamps that go back. */
    public static final String EVENTS = "shop.events";

    /** Has a compaction that is half done. */
    public static final String PRICES = "prices";

    /** Has idempotent producers. */
    public static final String ORDERS = "orders";

    /** Has transactions in every state. */
    public static final String PAYMENTS = "payments";

    /** Has runs of several batches, and a table that lacks the last run. Only samples from layout 3 on have it. */
    public static final String VISITS = "visits";

    static final List<Long> LOOKUPS = List.of(-3L, -1L, 0L, 1_205L, 1_420L, 1_610L, 1_790L, 2_150L, 2_400L, 9_000L);

    private static final Producer NO_PRODUCER = new Producer(-1, (short) -1);

    private Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
    private int batches;

    /** Get the name and the first argument of each call to the item store. */
    private Consumer<String> beforeCall = call -> {};

    private Consumer<String> afterCall = call -> {};

    /** Returns the clock that the release must use. Only this class moves it. */
    public Clock clock() {
        return new Clock() {
            @Override
            public Instant instant() {
                return now;
            }

            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }
        };
    }

    /** Returns the item store that the release must use, so that this class can make calls fail. */
    public <T> T intercept(Class<T> type, T items) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String call = method.getName() + " " + (arguments == null ? "" : arguments[0]);
                    beforeCall.accept(call);
                    try {
                        Object result = method.invoke(items, arguments);
                        afterCall.accept(call);
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** Writes the data that takes days: segments, a compaction, a sweep. */
    public void writeHistory(ReleaseApi api) {
        create(api, EVENTS, 2, Map.of("max.message.bytes", "500000"));
        create(api, PRICES, 1, Map.of("cleanup.policy", "compact"));
        create(api, "deleted", 1, Map.of());
        api.maintain(List.of(), List.of());
        for (int day = 0; day < 3; day++) {
            append(api, EVENTS, 0, 4);
            append(api, PRICES, 0, 4);
            pass(Duration.ofHours(25));
            api.maintain(List.of("seal", "merge", "remove"), List.of(EVENTS, PRICES));
        }
        api.maintain(List.of("sweep"), List.of());
        afterCall = call -> pass(isWrite(call) && call.contains("=S#") ? Duration.ofMinutes(2) : Duration.ZERO);
        api.maintain(List.of("compact"), List.of(PRICES));
        afterCall = call -> {};
        api.deleteRecords(EVENTS, 0, 3);
        append(api, EVENTS, 0, 18);
        api.produce(Optional.empty(), EVENTS, 0, batch(NO_PRODUCER, -1, false, "large ".repeat(500)));
        append(api, "deleted", 0, 1);
        api.deleteTopic("deleted");
        create(api, ORDERS, 1, Map.of());
        for (int i = 0; i < 10; i++) {
            api.produce(Optional.empty(), ORDERS, 0, batch(api.initProducer(Optional.empty()), 0, false, "idle"));
        }
        pass(Duration.ofMinutes(30));
    }

    /**
     * Writes the data of the last minute.
     *
     * @param lostReply what the item store of the release throws if it gets no reply
     */
    public void writeRecent(ReleaseApi api, RuntimeException lostReply) {
        // An id of several bytes, and more batches than a head remembers.
        Producer busy = new Producer(70_000, (short) 3);
        for (int i = 0; i < 7; i++) {
            api.produce(Optional.empty(), ORDERS, 0, batch(busy, 2 * i, false, "busy"));
        }
        // The first request never arrives, so the append takes a second attempt. Of the next one, only the reply is
        // lost.
        beforeCall = failHeadUpdate(1, lostReply);
        append(api, EVENTS, 1, 1);
        afterCall = failHeadUpdate(1, lostReply);
        append(api, EVENTS, 1, 1);
        create(api, PAYMENTS, 2, Map.of());
        create(api, "stamped", 1, Map.of("message.timestamp.type", "LogAppendTime"));
        for (int i = 0; i < 10; i++) {
            String id = "ended/" + i % 2;
            Producer producer = begin(api, id);
            api.produce(Optional.of(id), "stamped", 0, batch(producer, 0, true, id));
            api.endTransaction(id, producer, i % 2 == 0);
        }
        api.initProducer(Optional.of("empty"));
    }

    /** Leaves one transaction open, one half committed, and one with an abort marker but without its item. */
    public void writeUnfinishedTransactions(ReleaseApi api) {
        RuntimeException crash = new IllegalStateException("the process stops here");
        Producer committing = begin(api, "committing");
        beforeCall = failHeadUpdate(2, crash);
        api.endTransaction("committing", committing, true);
        Producer aborting = begin(api, "aborting");
        beforeCall = call -> {
            if (isWrite(call) && call.contains("=A#")) {
                throw crash;
            }
        };
        api.endTransaction("aborting", aborting, false);
        beforeCall = call -> {};
        begin(api, "open");
    }

    /**
     * Stores the answers of the release, and the item files and the manifest as a kill would leave them. Call it while
     * the store is open.
     *
     * @param sample the directory that contains the data directory {@code data}
     */
    public void finish(ReleaseApi api, Path sample) throws IOException {
        Files.write(sample.resolve("answers.txt"), Answers.of(api, now.toEpochMilli()));
        Path killed = Files.createDirectory(sample.resolve("killed"));
        try (Stream<Path> files = Files.list(sample.resolve("data"))) {
            for (Path file : files.filter(path -> path.toString().contains("items.mv") || path.endsWith("manifest"))
                    .toList()) {
                Files.copy(file, killed.resolve(file.getFileName()));
            }
        }
    }

    /** Runs work whose calls to the item store all fail, from the {@code number}th call that matches the pattern. */
    public void crashAt(String pattern, int number, Runnable work) {
        RuntimeException crash = new IllegalStateException("the process stops here");
        AtomicInteger matches = new AtomicInteger();
        beforeCall = call -> {
            if (matches.addAndGet(call.matches(pattern) ? 1 : 0) >= number) {
                throw crash;
            }
        };
        try {
            work.run();
        } catch (IllegalStateException e) {
            if (!e.equals(crash)) {
                throw e;
            }
        }
        beforeCall = call -> {};
    }

    private Producer begin(ReleaseApi api, String id) {
        Producer producer = api.initProducer(Optional.of(id));
        api.produce(Optional.of(id), PAYMENTS, 0, batch(producer, 0, true, id));
        api.produce(Optional.of(id), PAYMENTS, 1, batch(producer, 0, true, id));
        return producer;
    }

    private static Consumer<String> failHeadUpdate(int number, RuntimeException failure) {
        AtomicInteger updates = new AtomicInteger();
        return call -> {
            if (isWrite(call) && call.endsWith("=H]") && updates.incrementAndGet() == number) {
                throw failure;
            }
        };
    }

    private static boolean isWrite(String call) {
        return call.startsWith("put ") || call.startsWith("update ");
    }

    /** Moves the clock. */
    public void pass(Duration time) {
        now = now.plus(time);
    }

    private static void create(ReleaseApi api, String topic, int partitions, Map<String, String> configs) {
        Map<String, String> all = new HashMap<>(configs);
        all.put("retention.ms", "-1");
        api.createTopic(topic, partitions, all);
    }

    private void append(ReleaseApi api, String topic, int partition, int count) {
        for (int i = 0; i < count; i++) {
            api.produce(Optional.empty(), topic, partition, batch(NO_PRODUCER, -1, false, "value " + batches));
        }
    }

    /** Returns a batch of two records with this value. Timestamps rise from 1,000 on, and sometimes go back. */
    private byte[] batch(Producer producer, int sequence, boolean transactional, String value) {
        batches++;
        pass(Duration.ofMillis(7));
        long timestamp = 1_000 + 20L * batches - (batches % 5 == 0 ? 150 : 0);
        SimpleRecord[] records = {
            new SimpleRecord(timestamp, utf8("key " + batches % 5), utf8(value)),
            new SimpleRecord(timestamp + 9, utf8("key of " + batches), utf8(value))
        };
        ByteBuffer batch = (transactional
                        ? MemoryRecords.withTransactionalRecords(
                                Compression.NONE, producer.id(), producer.epoch(), sequence, records)
                        : MemoryRecords.withIdempotentRecords(
                                Compression.NONE, producer.id(), producer.epoch(), sequence, records))
                .buffer();
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        return bytes;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
