package io.tidemark.range;

import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.record.KafkaError;
import io.tidemark.record.RequestDeadline;
import io.tidemark.record.ResultOrError;
import io.tidemark.store.RuntimeEnvironment;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Reads and counts the records of a topic between two times. Thread-safe. */
public final class TimeRangeService {
    private final TopicAndPartitionFinder topics;
    private final PartitionReader reader;
    private final RuntimeEnvironment environment;

    public TimeRangeService(TopicAndPartitionFinder topics, PartitionReader reader, RuntimeEnvironment environment) {
        this.topics = topics;
        this.reader = reader;
        this.environment = environment;
    }

    /** See {@link io.tidemark.Tidemark#readRange}. */
    public ResultOrError<RangePage> read(
            RangeQuery query, Optional<String> pageToken, PageLimits limits, LongConsumer searched) {
        return withTopic(query.selection(), snapshots -> {
            RangeReader pages = new RangeReader(snapshots, query, limits, searched, environment);
            if (pageToken.equals(Optional.of(PageToken.LATEST))) {
                return ResultOrError.of(pages.pageAtEnd());
            }
            return pageToken.isEmpty()
                    ? ResultOrError.of(pages.firstPage())
                    : PageToken.decode(snapshots.topic(), query, pageToken.get())
                            .map(pages::nextPage);
        });
    }

    /** See {@link io.tidemark.Tidemark#histogram}. */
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
        return withTopic(query.selection(), snapshots -> {
            HistogramCounter pages = new HistogramCounter(snapshots, query, deadline, searched, environment.clock());
            return pageToken.isEmpty()
                    ? ResultOrError.of(pages.firstPage(buckets))
                    : PageToken.decode(snapshots.topic(), query, buckets, pageToken.get())
                            .map(pages::nextPage);
        });
    }

    /** Reads the topic from the store. A cached topic could lack new partitions, and the answer their records. */
    private <T> ResultOrError<T> withTopic(RangeSelection selection, Function<TopicSnapshots, ResultOrError<T>> call) {
        return PartitionErrorConverter.guard(
                selection.topic(),
                () -> topics.topicNow(selection.topic(), selection.partitions()).then(topic -> {
                    try {
                        return reader.sharingDownloads(
                                selection.partitionsOf(topic).size(),
                                environment.sleeper(),
                                shared -> call.apply(new TopicSnapshots(topic, shared, environment.executor())));
                    } catch (TopicSnapshots.MissingHeadException e) {
                        return ResultOrError.failure(topics.missingHead(topic));
                    }
                }));
    }
}
