package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.Condition.Basis;
import io.tidemark.client.Condition.LastSeen;
import io.tidemark.client.NewRecord.Encoding;
import io.tidemark.client.Writer.Requests;
import io.tidemark.client.stats.StatsLimits;
import io.tidemark.client.stats.StatsRead;
import io.tidemark.wire.Isolation;
import io.tidemark.wire.NewTopicData;
import io.tidemark.wire.OffsetsQuery;
import io.tidemark.wire.OffsetsResults;
import io.tidemark.wire.PartitionOffset;
import io.tidemark.wire.TopicData;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A topic, which need not exist yet. Immutable and thread-safe. */
public final class Topic {
    private final Api api;
    private final String name;
    private final String path;
    private final Encoding encoding;
    private final Requests requests;
    private final Optional<Basis> basis;

    Topic(Api api, String name) {
        this(api, name, Encoding.PLAIN, new Requests(true, Optional.empty(), OptionalInt.empty()), Optional.empty());
    }

    private Topic(Api api, String name, Encoding encoding, Requests requests, Optional<Basis> basis) {
        this.api = api;
        this.name = name;
        this.path = "/topics/" + Api.segment(name);
        this.encoding = encoding;
        this.requests = requests;
        this.basis = basis;
    }

    public String name() {
        return name;
    }

    /** Sets the type of all values that are written and read. */
    public Topic withForm(Form form) {
        return with(new Encoding(form, encoding.subject(), encoding.keySubject()));
    }

    /** Lets the server encode each value with the latest schema of this subject. */
    public Topic withSubject(String subject) {
        return with(new Encoding(encoding.form(), Optional.of(subject), encoding.keySubject()));
    }

    public Topic withKeySubject(String subject) {
        return with(new Encoding(encoding.form(), encoding.subject(), Optional.of(subject)));
    }

    private Topic with(Encoding changed) {
        return new Topic(api, name, changed, requests, basis);
    }

    private Topic with(Requests changed) {
        return new Topic(api, name, encoding, changed, basis);
    }

    private Topic with(Basis changed) {
        return new Topic(api, name, encoding, requests, Optional.of(changed));
    }

    /** Returns a topic for one write. With the same key, that write stores nothing for 24 hours, also in another process. */
    public Topic withIdempotencyKey(String key) {
        if (!key.matches("[!-~]{1,200}")) {
            throw new IllegalArgumentException(
                    "An idempotency key must have 1 to 200 ASCII characters, without spaces.");
        }
        return with(new Requests(true, Optional.of(key), requests.batchBytes()));
    }

    /** Sends no key. That is cheaper, but leaves the outcome unknown if a response is lost. */
    public Topic withoutIdempotencyKey() {
        return with(new Requests(false, Optional.empty(), requests.batchBytes()));
    }

    /**
     * Sets the size of the requests. Set it if you use your own idempotency key and the topic's size limit is below 1
     * MiB.
     */
    public Topic withBatchBytes(int bytes) {
        if (bytes < 1 || bytes > Writer.BATCH_BYTES) {
            throw new IllegalArgumentException("The bytes of a batch must be 1 to " + Writer.BATCH_BYTES + ".");
        }
        return with(new Requests(requests.sendsKeys(), requests.ownKey(), OptionalInt.of(bytes)));
    }

    /**
     * Returns a topic for one write, which stores all its records or none: at most 1,000. It throws a
     * {@link ConflictException} if a record has come since the first loop over this read began. After a success or a
     * conflict, the next loop counts as the first. After a read by key, only that key counts.
     */
    public Topic unlessChanged(Records read) {
        Objects.requireNonNull(read, "read");
        return with(read.asBasis());
    }

    /**
     * The write throws a {@link ConflictException} if there is a later record with its key. For a write without a key,
     * any later record in its partition is a conflict.
     *
     * @param lastOffset -1 if you have seen no record
     */
    public Topic unlessChanged(long lastOffset) {
        return with(new LastSeen(lastOffset));
    }

    /**
     * Creates the topic, unless it exists. If an existing topic retains less data than requested, this throws. Other
     * differences cause a warning.
     */
    public void create(int partitions) {
        create(partitions, Map.of());
    }

    /** @param retention a duration such as "30d", or "forever" */
    public void create(int partitions, String retention) {
        long ms = Times.retentionMs(retention)
                .orElseThrow(() -> new IllegalArgumentException('"' + retention
                        + "\" is not a valid retention. Pass a duration such as \"30d\", or \"forever\"."));
        create(partitions, Map.of("retention.ms", String.valueOf(ms)));
    }

    public void create(int partitions, Map<String, String> configs) {
        try {
            api.send("POST", "/topics", NewTopicData.of(name, Optional.of(partitions), configs), api.timeout());
        } catch (TidemarkException e) {
            if (!e.is("TOPIC_ALREADY_EXISTS") && !(e.status() == 403 && isVisible())) {
                throw e;
            }
            Settings.compare(api, name, partitions, configs);
        }
    }

    private boolean isVisible() {
        try {
            api.get(path, TopicData.class);
            return true;
        } catch (TidemarkException _) {
            return false;
        }
    }

    /** Stores a value, a {@link NewRecord} or a copy of a {@link TopicRecord}, or throws a {@link WriteException}. */
    public Position write(@Nullable Object value) {
        Writer writer = newWriter();
        writer.writeAll(List.of(NewRecord.of(value)).iterator(), /* isCollection= */ true, encoding);
        return writer.position();
    }

    public Position write(@Nullable Object value, @Nullable Object key) {
        return write(NewRecord.of(value).key(key));
    }

    /** Stores any number of values or {@link NewRecord}s, and returns how many. Stops at the first that fails. */
    public long writeAll(Iterable<?> records) {
        // Java can iterate these, but they would not give their records.
        if (records instanceof Path || (records instanceof JsonNode node && !node.isArray())) {
            throw new IllegalArgumentException(
                    "writeAll takes many records, such as a list, a JSON array or Files.lines(path). For one, call write.");
        }
        return newWriter()
                .writeAll(records.iterator(), records instanceof Collection || records instanceof JsonNode, encoding);
    }

    public long writeAll(Stream<?> records) {
        return newWriter().writeAll(records.iterator(), /* isCollection= */ false, encoding);
    }

    /** Returns a producer, whose records wait up to 20 ms for others. Close it. */
    public Producer producer() {
        return producer(Duration.ofMillis(20));
    }

    public Producer producer(Duration linger) {
        if (requests.ownKey().isPresent()) {
            throw new IllegalStateException(
                    "A producer does not accept an idempotency key, because its requests differ" + " from run to run.");
        }
        if (basis.isPresent()) {
            throw new IllegalStateException("A producer does not accept a condition. Call write or writeAll.");
        }
        return new Producer(newWriter(), encoding, linger);
    }

    private Writer newWriter() {
        if (basis.isEmpty()) {
            return new Writer(api, path, requests);
        }
        String key = requests.ownKey().orElseGet(() -> UUID.randomUUID().toString());
        return new ConditionalWriter(api, name, path, key, requests.ownKey().isPresent(), basis.get());
    }

    /** Returns each record of the query once, up to the present end. Fetches pages as they are needed. */
    public Records read(Query query) {
        query.requireRead();
        Cursor start = firstCursor(query, false);
        return new Records(() -> newReader(start, query, false));
    }

    /** Divides a read into splits. Each is a string for {@link Query#split}, which any thread or process can use. */
    public Splits splits(Query query) {
        query.requireWhole("splits");
        return Splits.find(new Pages(api, path, query, /* follows= */ false), firstCursor(query, false));
    }

    /** Aggregates the records of the query. A large range is read with as many parallel requests as the API allows. */
    public Stats stats(Query query) {
        query.requireWhole("stats");
        if (query.has("fields")) {
            throw new IllegalArgumentException("stats does not accept fields. Name them in groupBy, numbers or last.");
        }
        StatsRead.Caller caller = new StatsRead.Caller() {
            @Override
            public RuntimeException overLimit(StatsLimits.Excess excess) {
                return new TidemarkException(excess.message("maxGroups", "digits"));
            }

            @Override
            public void lost(int partition, long fromOffset, long toOffset, String reason) {
                query.report(new RecordsLostException(name, partition, fromOffset, toOffset, reason));
            }

            @Override
            public void warn(String warning) {
                Api.LOG.log(Level.WARNING, warning);
            }
        };
        StatsRead.Result result = new StatsRead(
                        api, path, checkedCursor(query, false).query(), query.maxGroups, caller)
                .read(api, query.maxParallel(Integer.MAX_VALUE), _ -> {});
        return new Stats(List.copyOf(result.groups()), result.uncompared().count(), result.heldBack());
    }

    /**
     * Works like {@link #read}, and then waits for new records until the thread is interrupted, or the records are
     * closed.
     */
    public Records follow(Query query) {
        Cursor start = newReader(firstCursor(query, true), query, true).fixedStart();
        return new Records(() -> newReader(start, query, true));
    }

    private Cursor firstCursor(Query query, boolean follows) {
        if (query.has("stats")) {
            throw new IllegalArgumentException(
                    "Only stats accepts by, groupBy, numbers, last, percentiles, digits and distinct.");
        }
        return checkedCursor(query, follows);
    }

    private Cursor checkedCursor(Query query, boolean follows) {
        if (query.has("exact_key") && (query.has("key") || encoding.keySubject().isPresent())) {
            throw new IllegalArgumentException(
                    "exactKey cannot be combined with key, or used for keys that have a schema.");
        }
        return query.firstCursor(name, follows);
    }

    private Reader newReader(Cursor start, Query query, boolean follows) {
        return new Reader(new Pages(api, path, query, follows), start, encoding.form(), query, follows);
    }

    /** Returns for each partition the first offset at or after the time, or empty if it has none. */
    public Map<Integer, OptionalLong> offsetsAt(Instant time) {
        String timestamp = Api.segment(Times.forApi(time).asText());
        int partitions = api.get(path, TopicData.class).partitionsCount();
        Map<Integer, Long> found = new HashMap<>(lookUpTogether(partitions, time));
        Map<Integer, OptionalLong> offsets = new TreeMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            String alone = path + "/partitions/" + partition
                    + "/offset?offset_type=timestamp&isolation_level=read_committed&timestamp=" + timestamp;
            long offset = found.computeIfAbsent(
                    partition, _ -> api.get(alone, PartitionOffset.class).offset());
            offsets.put(partition, offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset));
        }
        return offsets;
    }

    /** @param time a string as for {@link Query#start(String)} */
    public Map<Integer, OptionalLong> offsetsAt(String time) {
        return offsetsAt(Times.parse(time));
    }

    private Map<Integer, Long> lookUpTogether(int partitions, Instant time) {
        OffsetsQuery query = OffsetsQuery.atTime(
                Isolation.READ_COMMITTED, IntStream.range(0, partitions).boxed().toList(), time.toEpochMilli());
        try {
            return api.parse(api.send("POST", path + "/offsets:list", query, api.timeout()), OffsetsResults.class)
                    .offsetsWithoutError();
        } catch (TidemarkException e) {
            // A request for one partition then gives the offset, or the exact error.
            if (e.status() / 100 != 4) {
                throw e;
            }
            return Map.of();
        }
    }

    /** Returns the queue of a group on this topic, without sending a request. */
    public Queue queue(String group) {
        return new Queue(api, name, group, encoding.form(), Optional.empty());
    }
}
