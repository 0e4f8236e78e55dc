package io.tidemark.range;

import static io.tidemark.range.RangeTestTopic.limits;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.LogSegment;
import io.tidemark.log.IsolationLevel;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.StoredObject;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Like a bucket, this store cannot know whether the object comes back. So clients may try again. */
final class MissingSegmentTest {
    private final RangeTestTopic log = new RangeTestTopic(1);
    private final String segment;

    MissingSegmentTest() {
        log.append(0, 1, 10, 20, 30);
        log.merge();
        segment = log.objects().list(LogSegment.KEY_PREFIX, "", 100).stream()
                .map(StoredObject::key)
                .filter(key -> key.contains(log.topic.id().toString()))
                .findFirst()
                .orElseThrow();
        log.objects().delete(List.of(segment));
    }

    @ParameterizedTest
    @EnumSource
    void readNamesTheObject(RangeQuery.Order order) {
        assertNamesObject(log.reader.readRange(log.query(TimeRange.ALL, order), Optional.empty(), limits(10)));
    }

    @Test
    void histogramNamesTheObject() {
        RangeQuery search = new RangeQuery(
                log.select(TimeRange.ALL),
                Optional.of(StoredTextFilter.of(Bytes.utf8("x"))),
                RangeQuery.Order.TIME,
                false);

        assertNamesObject(log.reader.histogram(search, 1, Optional.empty(), RequestDeadline.NONE));
    }

    @Test
    void fetchNamesTheObject() {
        assertNamesObject(TestEnvironment.fetch(log.reader, log.partition(0), 0, 100, IsolationLevel.READ_COMMITTED));
    }

    @Test
    void lookupByTimeNamesTheObject() {
        assertNamesObject(TestEnvironment.list(log.reader, log.partition(0), 15));
    }

    private void assertNamesObject(Object answer) {
        assertThat(answer)
                .asString()
                .contains("KAFKA_STORAGE_ERROR", segment, "tidemark audit")
                .doesNotContain("in a moment");
    }
}
