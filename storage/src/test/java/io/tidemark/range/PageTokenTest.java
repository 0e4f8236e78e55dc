package io.tidemark.range;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PageTokenTest {
    /** Release 0.5.0 has made this token. Tokens do not expire, so it must never change. */
    private static final String RELEASED = "AQAAAAAAAAABAAAAAAAAAAJP6Ih9AAIEZAIA2AQ70zqF-Q";

    @Test
    void releasedTokenFitsItsQueryAlsoWithASecondSpelling() {
        Topic any = new TestEnvironment(1).create("orders", 3, Map.of());
        Topic topic = new Topic(
                any.name(), new TopicId(new UUID(1, 2)), 3, any.config(), Instant.EPOCH, false, Optional.empty());
        RecordFilter text = new StoredTextFilter(List.of(Bytes.utf8("a+b"), Bytes.utf8("a b")), true);
        RecordFilter both = new RecordFilter() {
            @Override
            public String id() {
                return "ALL c+d";
            }

            @Override
            public FilterId tokenId() {
                return text.tokenId().and(FilterId.of(id()));
            }

            @Override
            public boolean matches(StoredRecord record) {
                return text.matches(record);
            }

            @Override
            public boolean isSpent() {
                return false;
            }
        };
        RangeQuery query = new RangeQuery(
                new RangeSelection(topic.name(), Set.of(), TimeRange.between(20, 90), IsolationLevel.READ_COMMITTED),
                Optional.of(both),
                RangeQuery.Order.TIME,
                true);
        List<PartitionCursor> cursors = List.of(new PartitionCursor(0, 1, 3, 50), new PartitionCursor(2, 0, 300, 20));

        assertThat(value(PageToken.decode(topic, query, RELEASED))).isEqualTo(cursors);
        assertThat(PageToken.encode(topic, query, cursors)).isEqualTo(RELEASED);
    }
}
