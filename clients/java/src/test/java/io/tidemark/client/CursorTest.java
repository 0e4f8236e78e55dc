package io.tidemark.client;

import static io.tidemark.client.ScriptedApi.fields;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class CursorTest {
    private static final String CAUGHT_UP = ",'caught_up':true";

    @AutoClose
    private final ScriptedApi api = new ScriptedApi();

    @Test
    void latestIsFixedAtTheCall() {
        api.page("'end'");
        api.page("'next'", fields(7, "'v'", ""));

        Records records = api.topic.follow(Query.all().start("latest"));

        assertThat(tokens()).containsExactly("latest");
        assertThat(records.iterator().next().offset()).isEqualTo(7);
        assertThat(tokens()).containsExactly("latest", "end");
    }

    @Test
    void optionsThatContradictTheCursorAreNamed() {
        Query first = Query.all().start("-1h").partition(0).filters("[{\"key\":[1.50]}]");
        Query again = Query.all().cursor(api.topic.read(first).cursor());

        assertThat(api.topic
                        .read(again.start("now").partition(0).filters("[{\"key\":[1.5]}]"))
                        .cursor())
                .isNotEmpty();
        assertThatThrownBy(() -> api.topic.read(
                        again.partition(1).search("k").start(Instant.now().plusSeconds(1))))
                .hasMessageContaining("differs in: filters, partition, search, start.");
    }

    @Test
    void laterConditionsJoinTheFirst() {
        Query query = Query.all().where("a=1").where("b=2 or c=3").where("d=4");

        assertThat(query.firstCursor("t", false).query().path("where")).hasToString("[\"a=1\",\"b=2 or c=3\",\"d=4\"]");
    }

    @Test
    void secondValueOfASelectionIsRefusedUnlessItIsEqual() {
        Query query =
                Query.all().search("a").key("a").exactKey("a").filters("[{}]").partition(1);

        query.search("a").key("a").exactKey("a").filters("[ {} ]").partition(1);
        assertThatThrownBy(() -> query.search("b")).hasMessageContaining("another search");
        assertThatThrownBy(() -> query.key(7)).hasMessageContaining("another key");
        assertThatThrownBy(() -> query.exactKey("b")).hasMessageContaining("another exactKey");
        assertThatThrownBy(() -> query.filters("[{},{}]")).hasMessageContaining("another filters");
        assertThatThrownBy(() -> query.partition(2)).hasMessageContaining("another partition");
    }

    @Test
    void emptySearchIsRefused() {
        assertThatThrownBy(() -> Query.all().search("")).hasMessageContaining("search is empty");
    }

    @Test
    void cursorInsideAPageSkipsWhatWasSeen() {
        for (int i = 0; i < 2; i++) {
            api.page("'c','page_token':'b'", fields(1, "'v'", ""), fields(2, "'v'", ""));
        }
        Iterator<TopicRecord> records =
                api.topic.follow(Query.all().search("v")).iterator();

        Query rest = Query.all().cursor(records.next().cursor());

        assertThat(api.topic.follow(rest).iterator().next().offset()).isEqualTo(2);
        assertThat(tokens()).containsExactly("", "b");
        assertThat(api.last().path("search").asText()).isEqualTo("v");
    }

    @Test
    void readEndsWhenItHasCaughtUpAndGoesOnFromItsCursor() {
        api.page("'b'" + CAUGHT_UP, fields(0, "'v'", ""));
        api.page("'c'" + CAUGHT_UP);
        api.page("'d'" + CAUGHT_UP);
        List<Long> found = new ArrayList<>();
        String cursor = "";
        for (int run = 0; run < 3; run++) {
            Records records = api.topic.read(Query.all().cursor(cursor));
            records.forEach(record -> found.add(record.offset()));
            cursor = records.cursor();
        }

        assertThat(found).containsExactly(0L);
        assertThat(tokens()).containsExactly("", "b", "c");
    }

    @Test
    void readFromACursorInsideAnEarlierReadGoesToThePresentEnd() {
        api.page("'b','page_token':'a'" + CAUGHT_UP, fields(0, "'v'", ""), fields(1, "'v'", ""));
        api.page("'b'" + CAUGHT_UP, fields(0, "'v'", ""), fields(1, "'v'", ""));
        api.page("'c'" + CAUGHT_UP, fields(2, "'v'", ""));
        Records records = api.topic.read(Query.all());
        Iterator<TopicRecord> loop = records.iterator();
        loop.next();
        assertThat(loop).hasNext();

        assertThat(api.topic.read(Query.all().cursor(records.cursor())).stream().map(TopicRecord::offset))
                .containsExactly(1L, 2L);
        assertThat(tokens()).containsExactly("", "a", "b");
    }

    @Test
    void cursorDoesNotPassALossThatHasEndedTheRead() {
        api.page("'b','lost':[{'partition_id':0,'from_offset':0,'to_offset':5}]");
        Records records = api.topic.read(Query.all());
        String before = records.cursor();

        assertThatThrownBy(records.iterator()::next).isInstanceOf(RecordsLostException.class);

        assertThat(records.cursor()).isEqualTo(before);
    }

    @Test
    @Timeout(600)
    void thirdPageIsFetchedAheadUntilTheReaderIsClosed() throws InterruptedException {
        api.page("'b'", fields(0, "'v'", ""));
        api.page("'c'", fields(1, "'v'", ""));
        Thread ahead;
        try (Records records = api.topic.read(Query.all())) {
            Iterator<TopicRecord> loop = records.iterator();
            loop.next();
            assertThat(tokens()).containsExactly("");
            loop.next();
            api.hanging.join();
            ahead = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals("tidemark-reader"))
                    .findAny()
                    .orElseThrow();
        }

        ahead.join();
        assertThat(tokens()).containsExactly("", "b", "c");
    }

    @Test
    void secondPageComesAsJsonIfItsBinaryFormIsRejected() {
        api.page("'b'", fields(0, "'v'", ""));
        api.answer(406, "{}");
        api.page("null", fields(1, "'v'", ""));

        assertThat(api.topic.read(Query.all()).stream()).hasSize(2);
        assertThat(tokens()).containsExactly("", "b", "b");
    }

    @Test
    void pageAheadIsFetchedOnceAndObeysTheLimit() {
        for (int n = 0; n < 4; n++) {
            api.page("'t" + n + "'", fields(n, "'v'", ""));
        }

        assertThat(api.topic.read(Query.all().limit(4)).stream()).hasSize(4);
        assertThat(api.requests)
                .map(request -> request.documents().get(0).path("limit").asInt())
                .containsExactly(4, 3, 2, 1);
    }

    private List<String> tokens() {
        return api.requests.stream()
                .map(request -> request.documents().get(0).path("page_token").asText())
                .toList();
    }
}
