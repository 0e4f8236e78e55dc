package io.tidemark.api.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.search.DecimalMark;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatsQueryTest {
    /** Users keep page tokens, which have a hash of these ids. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"results":[]}                                             | STATS UNNAMED[[], [], []]
        {"by":"minute","group_by":["a","b"],"results":[]}          | STATS MINUTES UTCUNNAMED[["a", "b"], [], []]
        {"by":"hour","results":[{"sum":"t"},{"max":"t"}]}          | STATS HOURS UTCUNNAMED[[], ["t"], []]
        {"by":"day","results":[{"last":"v"},{"numbers":"t"}]}      | STATS DAYS UTCUNNAMED[[], ["t"], ["v"]]
        {"by":"5m","results":[{"tally":"t"},{"distinct":"u"}]}     | STATS 300000ms UTCUNNAMED[[], [], []]["t"]["u"]0
        """)
    void idStaysAsItWasReleased(String json, String id) {
        JsonFieldReader stats = JsonFieldReader.of("stats", StrictJsonMapper.read(json), StatsQuery.FIELDS);

        assertThat(StatsQuery.parse(stats, ZoneId.of("UTC")).id(DecimalMark.UNNAMED))
                .isEqualTo(id);
    }
}
