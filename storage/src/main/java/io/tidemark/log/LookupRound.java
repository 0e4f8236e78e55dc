package io.tidemark.log;

import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.log.OffsetFinder.Resolution;
import io.tidemark.partition.BatchLocation;
import io.tidemark.partition.FastPathFailures;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up as many as {@link #MAX_LOOKUPS} entries of a ListOffsets request together, usually in three round trips.
 * Each instance is used once.
 *
 * <p>There are four steps: read the heads, find a batch location for each entry, read those batches, and search for the
 * entries that still have no result. The first three are only an optimization. The search alone can resolve every
 * entry.
 */
final class LookupRound {
    /** The number of heads, or of segment items, that one request to the store can read. */
    static final int MAX_LOOKUPS = ItemStore.MAX_KEYS;

    /**
     * Maximum number of partitions that are searched at the same time. This limits the memory: each search can hold a
     * block of a segment or a large batch.
     */
    static final int MAX_AT_ONCE = 32;

    private static final Logger LOG = LoggerFactory.getLogger(LookupRound.class);

    private final ListOffsetsRequest request;
    private final TopicAndPartitionFinder partitions;
    private final PartitionReader reader;
    private final Executor executor;

    /** The entries whose partitions exist. */
    private final List<Lookup> lookups = new ArrayList<>();

    /** What the steps have found out about one entry. */
    private static final class Lookup {
        final OffsetQuery query;
        final ResolvedPartition partition;
        Optional<OffsetFinder> finder = Optional.empty();
        Optional<BatchLocation> location = Optional.empty();
        Optional<ResultOrError<Resolution>> result = Optional.empty();

        Lookup(OffsetQuery query, ResolvedPartition partition) {
            this.query = query;
            this.partition = partition;
        }

        boolean needsReads() {
            return finder.map(OffsetFinder::needsReads).orElse(true);
        }

        void fail(RuntimeException failure) {
            KafkaErrorDetails error = PartitionErrorConverter.errorOf(query.partition(), failure);
            result = Optional.of(ResultOrError.failure(error));
        }
    }

    LookupRound(
            ListOffsetsRequest request, TopicAndPartitionFinder partitions, PartitionReader reader, Executor executor) {
        this.request = request;
        this.partitions = partitions;
        this.reader = reader;
        this.executor = executor;
    }

    /**
     * Returns the result for each entry, in the same order.
     *
     * @param found for each entry, its partition or the reason why the entry is rejected
     * @param known returns an entry's result if that is available without a read
     */
    List<ResultOrError<Resolution>> resolve(
            List<OffsetQuery> entries,
            List<ResultOrError<ResolvedPartition>> found,
            BiFunction<OffsetQuery, PartitionId, Optional<Resolution>> known) {
        List<ResultOrError<Lookup>> inOrder = new ArrayList<>(entries.size());
        for (OffsetQuery entry : entries) {
            inOrder.add(found.get(inOrder.size()).map(partition -> add(entry, partition)));
        }
        lookups.forEach(lookup ->
                lookup.result = known.apply(lookup.query, lookup.partition.id()).map(ResultOrError::of));
        together(unanswered(_ -> true), this::readHeads);
        each(unanswered(Lookup::needsReads), MAX_LOOKUPS, LookupRound::findLocation);
        together(unanswered(lookup -> lookup.location.isPresent()), this::readLocations);
        each(unanswered(Lookup::needsReads), MAX_AT_ONCE, this::searchInTime);
        unanswered(_ -> true).forEach(this::search);
        return inOrder.stream()
                .map(entry -> entry.then(lookup -> lookup.result.orElseThrow()))
                .toList();
    }

    private Lookup add(OffsetQuery entry, ResolvedPartition partition) {
        Lookup lookup = new Lookup(entry, partition);
        lookups.add(lookup);
        return lookup;
    }

    private void readHeads(List<Lookup> all) {
        List<Optional<PartitionSnapshot>> snapshots = reader.snapshots(
                all.stream().map(lookup -> lookup.partition.id()).toList());
        for (int i = 0; i < all.size(); i++) {
            Lookup lookup = all.get(i);
            lookup.finder = snapshots.get(i).map(snapshot -> finder(lookup, snapshot));
        }
    }

    private static void findLocation(Lookup lookup) {
        lookup.location = lookup.finder.flatMap(OffsetFinder::findLocation);
    }

    private void readLocations(List<Lookup> located) {
        List<Optional<OffsetAndTimestamp>> matches = reader.matchesAt(
                located.stream().map(lookup -> lookup.location.orElseThrow()).toList(), executor);
        for (int i = 0; i < located.size(); i++) {
            Lookup lookup = located.get(i);
            lookup.finder = Optional.of(lookup.finder.orElseThrow().withMatch(matches.get(i)));
        }
    }

    private void searchInTime(Lookup lookup) {
        CpuBudget.check("Look up fewer partitions in one request.");
        search(lookup);
    }

    /**
     * Completes a lookup with what the earlier steps have found. Reads whatever is still missing, and starts over if
     * maintenance has moved the data.
     */
    private void search(Lookup lookup) {
        Function<PartitionSnapshot, Resolution> fromStart =
                snapshot -> finder(lookup, snapshot).resolve();
        lookup.result = Optional.of(PartitionErrorConverter.guard(
                lookup.query.partition(),
                () -> lookup.finder
                        .flatMap(finder -> PartitionReader.tryOnce(finder::resolve))
                        .or(() -> reader.read(lookup.partition.id(), fromStart))
                        .map(ResultOrError::of)
                        .orElseGet(() -> ResultOrError.failure(partitions.missingHead(lookup.partition.topic())))));
    }

    private OffsetFinder finder(Lookup lookup, PartitionSnapshot snapshot) {
        return new OffsetFinder(snapshot, lookup.query.timestamp(), request.isolation(), request.includeTimestamps());
    }

    private List<Lookup> unanswered(Predicate<Lookup> condition) {
        List<Lookup> open = new ArrayList<>(lookups);
        open.removeIf(lookup -> lookup.result.isPresent() || !condition.test(lookup));
        return open;
    }

    /**
     * Runs a step whose reads are shared by several lookups. If it fails, the lookups continue, and their individual
     * searches show which partitions are affected. After throttling, however, they all fail, so that the store gets no
     * further reads.
     */
    private static void together(List<Lookup> some, Consumer<List<Lookup>> step) {
        try {
            if (!some.isEmpty()) {
                step.accept(some);
            }
        } catch (RuntimeException e) {
            if (StoreUnavailableException.isThrottling(e)) {
                some.forEach(lookup -> lookup.fail(e));
            } else {
                LOG.atLevel(FastPathFailures.levelOf(e))
                        .setCause(e)
                        .log("a shared read has failed, lookups={}", some.size());
            }
        }
    }

    /** Runs a step for each lookup, in parallel. */
    private void each(List<Lookup> some, int atOnce, Consumer<Lookup> step) {
        ParallelTaskRunner.map(executor, atOnce, some, lookup -> {
            try {
                step.accept(lookup);
            } catch (RuntimeException e) {
                lookup.fail(e);
            }
            return lookup;
        });
    }
}
