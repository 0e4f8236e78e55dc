package io.tidemark.range;

import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.LruCache;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Reads and counts the records of a topic between two times. Thread-safe. */
public final class TimeRangeService {
    private static final int MAX_UNFINISHED_READS = 256;

    private final TopicAndPartitionFinder topics;
    private final PartitionReader reader;
    private final RuntimeEnvironment environment;

    /** What unfinished reads have seen, by the hash of their next token. A page without it takes more round trips. */
    private final LruCache<Integer, Forecast.History> histories = new LruCache<>(MAX_UNFINISHED_READS);

    public TimeRangeService(TopicAndPartitionFinder topics, PartitionReader reader, RuntimeEnvironment environment) {
        this.topics = topics;
        this.reader = reader;
        this.environment = environment;
    }

    /**
     * Reads one page of the records between two times, from all selected partitions. The first page fixes where each
     * partition ends. Each record that exists during the whole read is returned exactly once.
     *
     * @param pageToken empty for the first page, then the token of the page before. With {@code latest}, a query
     *     that follows gets only the records that are appended from now on.
     * @param searched gets the sizes of the stored batches that the call has searched, on any thread. For a query
     *     without a text or filter, these are only the batches that gave no record.
     */
    public ResultOrError<RangePage> read(
            RangeQuery query, Optional<String> pageToken, PageLimits limits, LongConsumer searched) {
        Optional<Topic> known = pageToken.flatMap(
                token -> topics.cached(query.selection().topic()).filter(topic -> hasFixedEnds(topic, query, token)));
        Forecast.History history =
                pageToken.map(String::hashCode).flatMap(histories::get).orElse(Forecast.History.NONE);
        return withTopic(query.selection(), known, snapshots -> {
            RangeReader pages = new RangeReader(snapshots, query, limits, searched, history, environment);
            if (pageToken.equals(Optional.of(PageToken.LATEST))) {
                return ResultOrError.of(pages.pageAtEnd());
            }
            ResultOrError<RangePage> result = pageToken.isEmpty()
                    ? ResultOrError.of(pages.firstPage())
                    : PageToken.decode(snapshots.topic(), query, pageToken.get())
                            .map(pages::nextPage);
            if (result instanceof ResultOrError.Success<RangePage> page
                    && page.value().caughtUp().isEmpty()) {
                pageToken.ifPresent(token -> histories.remove(token.hashCode()));
                page.value().nextToken().ifPresent(token -> histories.put(token.hashCode(), pages.history()));
            }
            return result;
        });
    }

    /** Returns whether the token is for this topic, and names all partitions that its page can read. */
    private static boolean hasFixedEnds(Topic topic, RangeQuery query, String token) {
        return PageToken.decode(topic, query, token) instanceof ResultOrError.Success<List<PartitionCursor>> cursors
                && !cursors.value().stream().allMatch(PartitionCursor::isFinished);
    }

    /**
     * Counts the matches of a query in buckets of equal width. Without a time, the histogram begins with the oldest
     * record or ends after the newest. Records without a timestamp are not counted.
     *
     * @param pageToken empty at first, then the token of the histogram before, to count further
     * @param searched gets the sizes of the stored batches that the call has read, on any thread
     */
    public ResultOrError<Histogram> histogram(
            RangeQuery query,
            int buckets,
            Optional<String> pageToken,
            RequestDeadline deadline,
            LongConsumer searched) {
        if (buckets < 1 || buckets > Histogram.MAX_BUCKETS) {
            return ResultOrError.failure(
                    KafkaError.INVALID_REQUEST,
                    "A histogram can have 1 to " + Histogram.MAX_BUCKETS + " buckets, not " + buckets + ".");
        }
        return count(query, new Bucketing.Equal(buckets), pageToken, deadline, searched);
    }

    /**
     * Counts the matches of a query in one bucket for each minute, hour, day, week, month or year of a time zone. The
     * times of the query can cut the first and the last bucket.
     */
    public ResultOrError<Histogram> histogram(
            RangeQuery query,
            TimeBuckets buckets,
            Optional<String> pageToken,
            RequestDeadline deadline,
            LongConsumer searched) {
        return count(query, buckets, pageToken, deadline, searched);
    }

    private ResultOrError<Histogram> count(
            RangeQuery query,
            Bucketing bucketing,
            Optional<String> pageToken,
            RequestDeadline deadline,
            LongConsumer searched) {
        return withTopic(query.selection(), Optional.empty(), snapshots -> {
            HistogramCounter pages =
                    new HistogramCounter(snapshots, query, bucketing, deadline, searched, environment.clock());
            return progress(snapshots, query, bucketing, pageToken, pages).map(pages::nextPage);
        });
    }

    private static ResultOrError<CountProgress> progress(
            TopicSnapshots snapshots,
            RangeQuery query,
            Bucketing bucketing,
            Optional<String> token,
            HistogramCounter pages) {
        return token.map(text -> PageToken.decode(snapshots.topic(), query, bucketing, text))
                .orElseGet(pages::begin);
    }

    /** Cuts what is left of a read into splits. Without a token, it fixes the ends as a first page does. */
    public ResultOrError<SplitPlan> plan(RangeQuery query, Optional<String> pageToken, SplitPlan.Limits limits) {
        return withTopic(query.selection(), Optional.empty(), snapshots -> {
            SplitPlanner planner = new SplitPlanner(snapshots, query, limits, environment.clock());
            return pageToken.isEmpty()
                    ? ResultOrError.of(planner.ofRead())
                    : PageToken.decode(snapshots.topic(), query, pageToken.get())
                            .map(cursors -> planner.ofRead(
                                    cursors.stream().map(PartitionTurn::of).toList()));
        });
    }

    /** Cuts what is left of a histogram with buckets of equal width into splits. */
    public ResultOrError<SplitPlan> plan(
            RangeQuery query, int buckets, Optional<String> pageToken, SplitPlan.Limits limits) {
        return planHistogram(query, new Bucketing.Equal(buckets), pageToken, limits);
    }

    /** Cuts what is left of a histogram with the buckets of a time zone into splits. */
    public ResultOrError<SplitPlan> plan(
            RangeQuery query, TimeBuckets buckets, Optional<String> pageToken, SplitPlan.Limits limits) {
        return planHistogram(query, buckets, pageToken, limits);
    }

    private ResultOrError<SplitPlan> planHistogram(
            RangeQuery query, Bucketing bucketing, Optional<String> pageToken, SplitPlan.Limits limits) {
        return withTopic(query.selection(), Optional.empty(), snapshots -> {
            HistogramCounter pages =
                    new HistogramCounter(snapshots, query, bucketing, limits.deadline(), _ -> {}, environment.clock());
            SplitPlanner planner = new SplitPlanner(snapshots, query, limits, environment.clock());
            return progress(snapshots, query, bucketing, pageToken, pages)
                    .map(progress -> planner.ofHistogram(bucketing, progress));
        });
    }

    /**
     * Reads the topic from the store. A cached topic could lack new partitions, and the answer their records.
     *
     * @param known saves this request, if the call does not need new partitions
     */
    private <T> ResultOrError<T> withTopic(
            RangeSelection selection, Optional<Topic> known, Function<TopicSnapshots, ResultOrError<T>> call) {
        return PartitionErrorConverter.guard(
                selection.topic(),
                () -> known.flatMap(topic -> callUnlessDeleted(selection, topic, call))
                        .orElseGet(() -> topics.topicNow(selection.topic(), selection.partitions())
                                .then(topic -> callUnlessDeleted(selection, topic, call)
                                        .orElseGet(() -> ResultOrError.failure(topics.missingHead(topic))))));
    }

    private <T> Optional<ResultOrError<T>> callUnlessDeleted(
            RangeSelection selection, Topic topic, Function<TopicSnapshots, ResultOrError<T>> call) {
        try {
            return Optional.of(reader.downloadingEarly(
                    selection.partitionsOf(topic).size(),
                    environment.sleeper(),
                    (early, downloads) ->
                            call.apply(new TopicSnapshots(topic, early, downloads, environment.executor()))));
        } catch (RestoredLogException e) {
            return Optional.of(e.refusal());
        } catch (TopicSnapshots.MissingHeadException _) {
            return Optional.empty();
        }
    }
}
