package io.tidemark.client;

import static io.tidemark.client.ScriptedApi.fields;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class CursorTest {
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
    void cursorInsideAPageSkipsWhatWasSeen() {
        api.page("'b'", fields(0, "'v'", ""));
        for (int i = 0; i < 2; i++) {
            api.page("'c'", fields(1, "'v'", ""), fields(2, "'v'", ""));
        }
        Iterator<TopicRecord> records =
                api.topic.follow(Query.all().search("v")).iterator();
        records.next();

        Query rest = Query.all().cursor(records.next().cursor());

        assertThat(api.topic.follow(rest).iterator().next().offset()).isEqualTo(2);
        assertThat(tokens()).containsExactly("", "b", "b");
        assertThat(api.last().path("search").asText()).isEqualTo("v");
    }

    private List<String> tokens() {
        return api.requests.stream()
                .map(request -> request.documents().get(0).path("page_token").asText())
                .toList();
    }
}
