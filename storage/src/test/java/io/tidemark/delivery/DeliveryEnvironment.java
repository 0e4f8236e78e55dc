package io.tidemark.delivery;

import static io.tidemark.simulation.TestEnvironment.value;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.log.FetchedBatches;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.HeadChangeNotifyingItemStore;
import io.tidemark.simulation.PrefixFilter;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;

/**
 * Test environment with the topic {@code orders} and a subscription whose function records its calls. Simulates the
 * DynamoDB stream, which starts deliveries when a partition head changes.
 */
final class DeliveryEnvironment {
    static final TopicName TOPIC = TopicEnvironment.TOPIC;
    static final String NAME = "billing";

    final TopicEnvironment log;
    final TestProcess process;
    final FaultInjector faults = new FaultInjector();

    /** The record values that the subscriber's function has received: one list per call, in order. */
    final List<List<String>> calls = new ArrayList<>();

    /** The function of each call, in order. */
    final List<String> functions = new ArrayList<>();

    /** All records that the function has received, in order. */
    final List<DeliveredRecord> received = new ArrayList<>();

    /** The start time of each call to the subscriber's function, in order. */
    final List<Instant> times = new ArrayList<>();

    private final List<PartitionId> changed = new ArrayList<>();
    private final List<Runnable> duringSleeps = new ArrayList<>();
    private Function<List<String>, Response> function = _ -> new Response.Handled();

    DeliveryEnvironment(int partitions) {
        this(EmbeddedStore.inMemory(), partitions);
    }

    private DeliveryEnvironment(EmbeddedStore store, int partitions) {
        this(store.items(), store, partitions);
    }

    DeliveryEnvironment(ItemStore items, EmbeddedStore store, int partitions) {
        this.log = new TopicEnvironment(
                new HeadChangeNotifyingItemStore(items, changed::add),
                store.objects(),
                partitions,
                new Random(11),
                Runnable::run);
        this.process =
                log.process(faults, new RuntimeEnvironment(log.clock(), new Random(12), this::sleep, Runnable::run));
        process.useFilters(PrefixFilter::compile);
    }

    /** Lets something happen during the next sleep of a delivery that has no such action yet. */
    void duringNextSleep(Runnable action) {
        duringSleeps.add(action);
    }

    private void sleep(Duration time) {
        log.clock().advance(time);
        if (!duringSleeps.isEmpty()) {
            duringSleeps.remove(0).run();
        }
    }

    /** @param prefixes the patterns for a {@link PrefixFilter} */
    void subscribe(List<String> prefixes, Duration window) {
        SubscriptionRequest request = new SubscriptionRequest(
                TOPIC,
                NAME,
                "function",
                Optional.empty(),
                Optional.of(8),
                Optional.of(5),
                Optional.empty(),
                Optional.empty(),
                prefixes,
                window);
        value(process.subscriptions().put(request, 1_000, /* startsPaused= */ false));
    }

    static SubscriptionRequest request(Optional<Boolean> deadLetters) {
        return new SubscriptionRequest(
                TOPIC,
                NAME,
                "function",
                Optional.of(Settings.EARLIEST),
                Optional.of(8),
                Optional.of(5),
                deadLetters,
                Optional.empty(),
                List.of(),
                Duration.ZERO);
    }

    void subscribe() {
        value(process.subscriptions().put(request(Optional.empty()), 1_000, /* startsPaused= */ false));
    }

    /** Replaces the fake subscriber. It receives the record values of each delivery, and returns the response. */
    void answer(Function<List<String>, Response> subscriber) {
        function = subscriber;
    }

    /**
     * Makes the subscriber's function fail for each batch that contains this value. Its response does not say which
     * record is bad.
     */
    void failFor(String value) {
        answer(values -> values.contains(value) ? failed() : new Response.Handled());
    }

    static Response failed() {
        return new Response.Failed(Optional.empty(), "no such account");
    }

    void append(int partition, String... values) {
        List<NewRecord> records = new ArrayList<>();
        for (String value : values) {
            records.add(
                    new NewRecord(log.clock().millis(), Optional.empty(), Optional.of(Bytes.utf8(value)), List.of()));
        }
        value(TopicEnvironment.produce(
                process,
                partition,
                BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, Optional.empty(), false)));
    }

    /**
     * Delivers new records to the subscriber's function, for each partition whose head has changed. Repeats until no
     * more heads change.
     */
    void deliver() {
        while (!changed.isEmpty()) {
            List<PartitionId> heads = changed.stream().distinct().toList();
            changed.clear();
            List<SubscriptionAndPartition> starts = new ArrayList<>();
            process.subscriptions().wake(heads, starts::add);
            starts.forEach(this::run);
        }
    }

    /**
     * Simulates lost Lambda invocations. Tidemark notices the new records and requests invocations to deliver them, but
     * these invocations never run.
     */
    void loseStarts() {
        process.subscriptions().wake(changed.stream().distinct().toList(), _ -> {});
        changed.clear();
    }

    /** Simulates that Lambda discards the events of the DynamoDB stream, so that Tidemark never gets them. */
    void discardStreamEvents() {
        changed.clear();
    }

    /** Advances the clock minute by minute, and runs the deliveries that are scheduled for each minute. */
    void passes(Duration time) {
        for (long minute = 0; minute < time.toMinutes(); minute++) {
            log.passes(Duration.ofMinutes(1));
            List<SubscriptionAndPartition> starts = new ArrayList<>();
            process.subscriptions().wakeDueAndMeasureLag(starts::add);
            starts.forEach(this::run);
            deliver();
        }
    }

    void run(SubscriptionAndPartition partition) {
        process.subscriptions().deliver(partition, this::call, RequestDeadline.NONE, _ -> {});
    }

    private Response call(String name, List<DeliveredRecord> records) {
        List<String> values = records.stream()
                .map(delivered -> delivered.record().value().map(Bytes::utf8).orElse("(tombstone)"))
                .toList();
        calls.add(values);
        functions.add(name);
        received.addAll(records);
        times.add(log.now());
        return function.apply(values);
    }

    SubscriptionStatus status() {
        return value(process.subscriptions().describe(TOPIC, NAME));
    }

    SubscriptionStatus.Progress progress(int partition) {
        return status().partitions().get(partition);
    }

    List<StoredRecord> deadLetters() {
        TopicPartition partition = new TopicPartition(new TopicName(TOPIC + "." + NAME + ".dead"), 0);
        FetchedBatches fetched = log.fetch(partition, 0, 1 << 20);
        return fetched.batches().stream()
                .flatMap(batch -> batch.records().stream())
                .toList();
    }
}
