package io.tidemark.ops.migration;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.PartitionItemKeys;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.ThrottlingRetry;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Brings the items of a store to the newest layout. Objects never change. It can be stopped at any point and run again,
 * because each item says which layout it has. Thread-safe.
 *
 * <p>A topic is converted after its partitions, and after all that is not part of a topic. So no request can use a
 * topic that is half converted, and the topics show whether work is left.
 */
public final class Migration {
    public static final long NEWEST_LAYOUT = StoreLayout.NEWEST;

    /** Tells the user what data of layout 1 needs. */
    public static final String NEEDED =
            "the data has layout 1, from an earlier release. To convert it, stop all processes of that"
                    + " release and run `tidemark migrate`; see docs/upgrading.md";

    /** Half of what DynamoDB allows for one partition key, and an eighth of what it allows for a new table. */
    static final int WRITE_UNITS_PER_SECOND = 500;

    private static final int WRITE_UNIT_BYTES = 1_024;
    private static final int ITEMS_PER_QUERY = 100;
    private static final int PARALLEL_WRITES = 10;

    private static final String TOPICS = "T";
    private static final String GLOBALS = "N";

    private final ItemStore items;
    private final RuntimeEnvironment environment;

    /** How a run writes. */
    public enum Mode {
        /** Only counts the items that need conversion. */
        DRY_RUN,
        /** Writes as fast as it can, for a local store. */
        UNPACED,
        /** Writes at a rate that a table can take. */
        PACED
    }

    /**
     * How far a run has come.
     *
     * @param items the number of items that were converted so far
     * @param subject what is being converted, such as "topic orders"
     */
    public record Progress(long items, String subject) {}

    /**
     * What a run has done, or would do.
     *
     * @param from the layout before the run
     * @param items the number of converted items
     * @param damaged describes the items that were left as they are, because no release can read them
     */
    public record Result(long from, long items, List<String> damaged) {
        public Result {
            damaged = List.copyOf(damaged);
        }
    }

    public Migration(ItemStore items, RuntimeEnvironment environment) {
        this.items = LayoutRaisingItemStore.below(items);
        this.environment = environment;
    }

    /**
     * Returns the layout of the store. It is 1 as long as a conversion from layout 1 is not complete.
     *
     * @throws UnreadableItemException if the layout is newer than this release
     */
    public long layout() {
        long named = StoreLayout.read(items);
        return hasLayout1(items) ? 1 : named;
    }

    static boolean hasLayout1(ItemStore items) {
        for (String partitionKey : List.of(TOPICS, GLOBALS, Layout1Items.TRANSACTIONS)) {
            for (ItemIterator all = new ItemIterator(items, ItemRangeQuery.allOf(partitionKey, 1_000));
                    all.hasNext(); ) {
                if (Layout1Items.hasLayout1(all.next().item())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether the store has a topic, of any layout. */
    public boolean hasTopics() {
        return retry(() -> StoreLayout.hasTopics(items));
    }

    /**
     * Converts all items of layout 1, and then raises the layout.
     *
     * @throws UnreadableItemException if the layout is newer than this release; nothing was written
     * @throws StoreUnavailableException if the store still fails after several tries
     */
    public Result run(Mode mode, Consumer<Progress> progress) {
        long from = retry(this::layout);
        Run run = new Run(mode, progress);
        if (from == 1) {
            run.convertAll();
        }
        if (mode != Mode.DRY_RUN && from < NEWEST_LAYOUT) {
            retry(() -> {
                StoreLayout.raise(items);
                return true;
            });
        }
        return new Result(from, run.converted, run.damaged);
    }

    private <T> T retry(Supplier<T> call) {
        return ThrottlingRetry.patiently(environment, call);
    }

    /** One walk through the items. It follows their keys, so it needs no scan of the table. Used by one thread. */
    private final class Run {
        private final Mode mode;
        private final Consumer<Progress> progress;
        private final Layout1Writer writer = new Layout1Writer(items);
        private final List<String> damaged = new ArrayList<>();

        /** How many partitions of each topic are done. A topic can also have a purge entry, which names them too. */
        private final Map<TopicId, Integer> donePartitions = new HashMap<>();

        private long converted;

        Run(Mode mode, Consumer<Progress> progress) {
            this.mode = mode;
            this.progress = progress;
        }

        void convertAll() {
            // Transactional ids come before the counter of producer ids. Without the counter, no process can create an
            // id under the new key while it still exists under the old one.
            convertRange(ItemRangeQuery.allOf(Layout1Items.TRANSACTIONS, ITEMS_PER_QUERY), "transactional ids");
            for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
                convertRange(ItemRangeQuery.allOf(GLOBALS + "#" + shard, ITEMS_PER_QUERY), "maintenance queue");
            }
            convertWithPartitions(PendingTopicPurge.range(ITEMS_PER_QUERY));
            convertRange(ItemRangeQuery.ascending(GLOBALS, "producer-ids", "producer-ids", 1), "counters");
            convertRange(ItemRangeQuery.ascending(GLOBALS, "run", "sweep", ITEMS_PER_QUERY), "counters");
            convertWithPartitions(ItemRangeQuery.allOf(TOPICS, ITEMS_PER_QUERY));
        }

        /** Converts topics or purge entries, each after the partitions that it names. */
        private void convertWithPartitions(ItemRangeQuery range) {
            forEachPage(
                    range,
                    page -> page.forEach(entry -> {
                        String subject = "topic "
                                + text(entry.item(), "name").orElse(entry.key().sortKey());
                        String id = text(entry.item(), "id")
                                .orElse(entry.key()
                                        .sortKey()
                                        .substring(entry.key().sortKey().indexOf('#') + 1));
                        if (entry.item().attribute("partitions").orElse(null) instanceof ItemValue.Number count) {
                            convertPartitions(TopicId.parse(id), Math.toIntExact(count.value()), subject);
                        }
                        convert(List.of(entry), subject);
                    }));
        }

        private void convertPartitions(TopicId topic, int count, String subject) {
            for (int i = donePartitions.getOrDefault(topic, 0); i < count; i++) {
                convertRange(PartitionItemKeys.everything(new PartitionId(topic, i), ITEMS_PER_QUERY), subject);
            }
            donePartitions.merge(topic, count, Math::max);
        }

        private void convertRange(ItemRangeQuery range, String subject) {
            forEachPage(range, page -> convert(page, subject));
        }

        /** Passes on the items of the range that have layout 1. */
        private void forEachPage(ItemRangeQuery range, Consumer<List<ItemWithKey>> action) {
            Optional<ItemRangeQuery> rest = Optional.of(range);
            while (rest.isPresent()) {
                ItemRangeQuery query = rest.get();
                ItemQueryResult page = retry(() -> items.query(query));
                action.accept(page.entries().stream()
                        .filter(entry -> Layout1Items.hasLayout1(entry.item()))
                        .toList());
                rest = page.next();
            }
        }

        private void convert(List<ItemWithKey> old, String subject) {
            if (old.isEmpty()) {
                return;
            }
            Instant begin = environment.clock().instant();
            List<Optional<String>> failures =
                    ParallelTaskRunner.map(environment.executor(), PARALLEL_WRITES, old, this::convert);
            failures.forEach(failure -> failure.ifPresentOrElse(damaged::add, () -> converted++));
            progress.accept(new Progress(converted, subject));
            if (mode == Mode.PACED) {
                pace(old, begin);
            }
        }

        /** Returns the problem if the item is damaged. One such item must not keep all other data from its users. */
        private Optional<String> convert(ItemWithKey entry) {
            try {
                if (mode == Mode.DRY_RUN) {
                    Layout1Items.convert(entry.key(), entry.item());
                    return Optional.empty();
                }
                return retry(() -> {
                    writer.replace(entry.key(), entry.item());
                    return Optional.empty();
                });
            } catch (UnreadableItemException e) {
                return Optional.of("item " + entry.key().partitionKey() + " "
                        + entry.key().sortKey() + " is damaged and was not converted: " + e.getMessage());
            }
        }

        private void pace(List<ItemWithKey> written, Instant begin) {
            long units = 0;
            for (ItemWithKey entry : written) {
                int writes = entry.key().partitionKey().equals(Layout1Items.TRANSACTIONS) ? 2 : 1;
                units += writes * (1 + ItemSize.bytes(entry.key(), entry.item()) / WRITE_UNIT_BYTES);
            }
            Instant due = begin.plusMillis(units * 1_000 / WRITE_UNITS_PER_SECOND);
            Duration early = Duration.between(environment.clock().instant(), due);
            if (!early.isNegative()) {
                environment.sleeper().sleep(early);
            }
        }
    }

    private static Optional<String> text(Item item, String attribute) {
        return item.attribute(attribute)
                .flatMap(value -> value instanceof ItemValue.Text text ? Optional.of(text.value()) : Optional.empty());
    }
}
