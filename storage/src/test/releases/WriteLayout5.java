import io.tidemark.Tidemark;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.sweep.OrphanObjectSweep;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/**
 * Writes the sample of layout 5 with release 0.8.0. Arguments: the sample's directory, and the release's script. It adds
 * joins, a trim, key indexes and interrupted maintenance to what the sample of release 0.7.0 has.
 */
public final class WriteLayout5 {
    private static final Duration DAY = Duration.ofHours(25);

    private final SampleWriter data = new SampleWriter();
    private final RuntimeEnvironment environment =
            new RuntimeEnvironment(data.clock(), new Random(80), pause -> {}, Runnable::run);
    private final ObjectStore objects;
    private final ItemStore items;
    private final JavaApi api;

    public static void main(String[] arguments) throws Exception {
        WriteLayout3.afterHistory = (store, now) -> new WriteLayout5(store).writeUntil(now);
        WriteRelease070.main(arguments);
    }

    private WriteLayout5(EmbeddedStore store) {
        objects = store.objects();
        items = data.intercept(ItemStore.class, store.items());
        api = new JavaApi(new Tidemark(objects, items, environment));
    }

    /** Begins six days earlier, so that the rest of the sample gets no older. */
    private void writeUntil(Instant end) {
        data.pass(Duration.between(data.clock().instant(), end.minus(DAY.multipliedBy(6))));
        List<String> topics = List.of("trimmed", "swap-committed", "swap-half-done", "reserved", "tombstone");
        topics.forEach(this::create);
        for (int day = 0; day < 4; day++) {
            topics.forEach(topic -> append(topic, 2));
            data.pass(DAY);
            api.maintain(List.of("seal", "merge", "remove", "index-keys"), topics);
        }
        // The first visit only notes which segments exist.
        api.maintain(List.of("join"), topics);
        produce("tombstone", List.of(record(24, Optional.empty())));
        append("reserved", 2);
        data.pass(DAY);
        api.maintain(List.of("join"), List.of("trimmed"));
        api.deleteRecords("trimmed", 0, 7);
        data.pass(DAY);
        api.maintain(List.of("join", "index-keys"), List.of("trimmed"));
        api.maintain(List.of("seal", "merge", "remove", "compact"), List.of("tombstone"));
        // Sixteen batches become a page with filters, and two stay in the tail.
        append("trimmed", 18);

        interruptSweep();
        data.crashAt("put .*=S#.*", 1, () -> api.maintain(List.of("join"), List.of("swap-committed")));
        data.crashAt("delete .*=S#.*", 2, () -> api.maintain(List.of("join"), List.of("swap-half-done")));
        data.crashAt("put .*=S#.*", 2, () -> api.maintain(List.of("seal", "merge"), List.of("reserved")));
    }

    /** Leaves the cursor among the segments, and the claim taken. Short lists stand for a store with many objects. */
    private void interruptSweep() {
        AtomicInteger listsOfSegments = new AtomicInteger();
        ObjectStore shortLists = (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("list") && arguments[0].equals("segments/")) {
                        listsOfSegments.incrementAndGet();
                        arguments[2] = 5;
                    }
                    return method.invoke(objects, arguments);
                });
        OrphanObjectSweep sweep = new OrphanObjectSweep(shortLists, items, environment, OrphanObjectSweep.MIN_GRACE);
        Instant now = data.clock().instant();
        sweep.run(now, true, () -> listsOfSegments.get() > 0);
        data.crashAt("put .*=sweep]", 1, () -> sweep.run(now, false, () -> false));
    }

    private void create(String topic) {
        api.createTopic(topic, 1, Map.of(
                "retention.ms", "-1",
                "tidemark.key.index", "true",
                "cleanup.policy", topic.equals("tombstone") ? "compact" : "delete"));
    }

    /** Each batch has three records. */
    private void append(String topic, int batches) {
        for (int batch = 0; batch < batches; batch++) {
            long first = api.lookUp(topic, 0, -1, false).get(0);
            produce(topic, LongStream.range(first, first + 3)
                    .mapToObj(offset -> record(offset, Optional.of(Bytes.utf8("value " + offset))))
                    .toList());
        }
    }

    private void produce(String topic, List<NewRecord> records) {
        api.produce(Optional.empty(), topic, 0, BatchWriter.plain(records, Optional.empty()).toByteArray());
    }

    private static NewRecord record(long offset, Optional<Bytes> value) {
        return new NewRecord(1_000 + 50 * offset, Optional.of(Bytes.utf8("key " + offset % 7)), value, List.of());
    }
}
