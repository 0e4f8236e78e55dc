package io.tidemark.queue.function;

import static io.tidemark.simulation.TestEnvironment.value;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.HeadChangeNotifyingItemStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The queue {@code billing} of the topic {@code orders}, with what AWS does for its function, in simulated time: the stream
 * and the schedule call {@code wake}, and that starts {@code deliver}. Store calls take no time.
 */
final class FunctionEnvironment {
    static final QueueName QUEUE = new QueueName(TopicEnvironment.TOPIC, new GroupId("billing"));
    static final TopicName DEAD_LETTERS = new TopicName("dlq.billing");
    static final Response HANDLED = new Response.Handled();
    static final Response FAILED = new Response.Failed(Optional.empty(), "no such account");
    static final Response THROTTLED = new Response.Unavailable("Rate exceeded", false);
    /** What Lambda's 15 minutes leave for starting calls. */
    static final Duration RUN_TIME = Duration.ofSeconds(570);

    final StoreUsageCounter meter = new StoreUsageCounter();
    final TopicEnvironment log;
    final VirtualTime time;
    /** The store calls of {@code deliver} go through this. */
    final FaultInjector faults = new FaultInjector();

    final TestProcess deliver;
    final QueueFunctionService functions;
    final List<Invocation> calls = new ArrayList<>();
    /** How long each run has taken. */
    final List<Duration> runs = new ArrayList<>();

    boolean losesStarts;
    int wakes;
    int mostRunning;
    long countedDeadLetters;
    Optional<Duration> measuredLag = Optional.empty();
    private final List<Duration> lastHandled = new ArrayList<>();
    private int running;
    private Function<Invocation, Response> function = _ -> HANDLED;

    record Invocation(Duration at, List<DeliveredRecord> records) {
        List<String> values() {
            return records.stream()
                    .map(each -> each.record().value().orElseThrow().utf8())
                    .toList();
        }

        int deliveryCount() {
            return records.get(0).deliveryCount().orElseThrow();
        }
    }

    FunctionEnvironment(int partitions) {
        EmbeddedStore store = EmbeddedStore.inMemory();
        this.log = new TopicEnvironment(
                new HeadChangeNotifyingItemStore(new MeteredItemStore(store.items(), meter), this::changed),
                store.objects(),
                partitions,
                new Random(11),
                Runnable::run);
        this.time = new VirtualTime(log::passes);
        ItemStore faulty = new ForwardingItemStore(log.items(faults)) {
            // Keeps the half price of these reads.
            @Override
            public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
                return faults.intercept(
                        new StoreCall(StoreCall.CallType.GET_ALL, ""),
                        () -> log.items().getAllEventuallyConsistent(keys));
            }
        };
        this.deliver = new TestProcess(
                log.objects(faults), faulty, new RuntimeEnvironment(log.clock(), new Random(12), time, Runnable::run));
        this.functions = new TestProcess(log.objects(), log.items(), log.environment()).queueFunctions();
        createQueue(QUEUE);
        time.schedule(Duration.ofMinutes(1), this::everyMinute);
    }

    void createQueue(QueueName queue) {
        QueueAdmin admin = log.process().queues().admin();
        admin.createDeadLetterTopic(value(admin.create(
                        queue, Optional.of(QueueEntry.EARLIEST), QueueAdmin.deadLetterDefaults(queue.group())))
                .status());
    }

    void configure(String name, Object value) {
        value(log.process()
                .groups()
                .alterConfigs(QUEUE.group(), List.of(TopicConfigChange.set(name, value.toString()))));
    }

    void setFunction(int concurrency, int batchSize) {
        value(functions.put(
                QUEUE, new Settings("function", concurrency, batchSize, false), 100, /* startsPaused= */ false));
    }

    void answer(Function<Invocation, Response> newFunction) {
        function = newFunction;
    }

    /** For the function: takes this time, and then succeeds. */
    Response handledAfter(Duration duration) {
        time.sleep(duration);
        return HANDLED;
    }

    void append(int partition, String... values) {
        append(TopicEnvironment.partition(partition), values);
    }

    void append(TopicPartition partition, String... values) {
        List<NewRecord> records = Stream.of(values)
                .map(text ->
                        new NewRecord(log.clock().millis(), Optional.empty(), Optional.of(Bytes.utf8(text)), List.of()))
                .toList();
        value(TopicEnvironment.produce(log.process(), partition, BatchWriter.plain(records, Optional.empty())));
    }

    /** Returns the answer that rejects one record, and has handled the others. */
    static Response rejecting(int index, String reason) {
        return new Response.Failed(
                Optional.of(index), reason, Set.of(index), Map.of(index, reason), Set.of(index), false);
    }

    /** For the function: handles five records in each ten seconds, and refuses the rest of a call. */
    Response limited(Invocation call, List<String> handled, boolean namesTheRest) {
        int capacity = (int) Math.min(
                call.records().size(),
                5
                        - lastHandled.stream()
                                .filter(at -> at.plusSeconds(10).compareTo(call.at()) > 0)
                                .count());
        handled.addAll(call.values().subList(0, capacity));
        lastHandled.addAll(Collections.nCopies(capacity, call.at()));
        Set<Integer> done = Set.copyOf(
                IntStream.range(0, namesTheRest ? capacity : 0).boxed().toList());
        return capacity == call.records().size()
                ? HANDLED
                : new Response.Unavailable("slow down", false, Duration.ofSeconds(10), false, done);
    }

    static String[] jobs(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
    }

    void seconds(long seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }

    private void changed(PartitionId partition) {
        time.execute(() -> {
            wakes++;
            functions.wake(List.of(partition), this::start);
        });
    }

    private void everyMinute() {
        time.schedule(Duration.ofMinutes(1), this::everyMinute);
        measuredLag = functions.wakeDueAndMeasureLag(this::start);
    }

    void start(QueueName queue) {
        if (!losesStarts) {
            time.execute(() -> run(queue));
        }
    }

    private void run(QueueName queue) {
        Duration start = time.elapsed();
        try {
            deliver.queueFunctions()
                    .deliver(
                            queue,
                            new QueueFunctionService.Host(
                                    this::call,
                                    time,
                                    new RequestDeadline(log.now().plus(RUN_TIME)),
                                    more -> countedDeadLetters += more.deadLetters()));
        } catch (StoreUnavailableException e) {
            if (!faults.triggered()) {
                throw e;
            }
        }
        runs.add(time.elapsed().minus(start));
    }

    private Response call(String name, List<DeliveredRecord> records) {
        Invocation call = new Invocation(time.elapsed(), records);
        calls.add(call);
        mostRunning = Math.max(mostRunning, ++running);
        try {
            return function.apply(call);
        } finally {
            running--;
        }
    }

    int running() {
        return running;
    }

    List<List<String>> values() {
        return calls.stream().map(Invocation::values).toList();
    }

    List<Long> callSeconds() {
        return calls.stream().map(call -> call.at().toSeconds()).toList();
    }

    QueueStatus status() {
        return value(log.process().queues().admin().describe(QUEUE));
    }

    QueueFunction stored() {
        return value(functions.find(QUEUE)).orElseThrow();
    }

    List<StoredRecord> deadLetters() {
        return log.fetch(new TopicPartition(DEAD_LETTERS, 0), 0, 32 << 20).batches().stream()
                .flatMap(batch -> batch.records().stream())
                .toList();
    }

    static String header(StoredRecord deadLetter, String name) {
        return deadLetter.headers().stream()
                .filter(header -> header.name().equals("__dlq.errors." + name))
                .map(header -> header.value().orElseThrow().utf8())
                .reduce((_, _) -> "twice")
                .orElseThrow();
    }
}
