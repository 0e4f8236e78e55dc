package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A page token holds a hash of its query. Tokens never expire, so the hashes of release 0.12.0 must never change. */
abstract class ReleasedTokensTest {
    /** The hash follows the version and the topic id. */
    private static final int HASH_AT = 17;

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        66ec1c37 | ``
        d7e83e9d | ignore_case=true
        c235d224 | contains=Oslo
        79696273 | contains=oslo&ignore_case=true
        12bff7c1 | contains=a+b
        495a2ee1 | search=Oslo
        e7c41115 | search=oslo&ignore_case=true&search_in=stored
        14974547 | key=k
        d801350d | exact_key=aw==
        b17c32dc | where=city=Oslo
        439b09c5 | where=city=oslo&where_ignore_case=true
        a9b6da64 | where=n>=0 and city!=x or n=1
        2d74481b | where=n>=0&decimal_mark=comma
        1a89aeed | where=day=2026-05-20
        2e4c54e1 | where=m>=2026-05
        631a0444 | where=value!=x
        6e179129 | where=url="/a*"
        0962cf55 | where=t="A or B"
        b17c32dc | filters=[{"value":{"city":["Oslo"]}}]
        3938271c | contains=oslo&ignore_case=true&search=city&key=k&where=city=Oslo&order=newest
        """)
    void queryHasTheHashOfItsReleasedToken(String hash, String query) {
        AwkwardRecords.createTopic(api.tidemark(), "t");
        String record = """
            {"key":{"type":"STRING","data":"k"},"value":{"type":"JSON","data":
              {"city":"Oslo","n":1,"url":"/a*","t":"A or B","day":"2026-05-20","m":"2026-05","ct":"a+b"}}}""";
        api.post(TOPICS + "/t/records", record);
        api.post(TOPICS + "/t/records", record);
        String encoded = URLEncoder.encode(query, UTF_8)
                .replace("+", "%20")
                .replace("%2B", "+")
                .replace("%3D", "=")
                .replace("%26", "&");

        String token = api.get(TOPICS + "/t/records?limit=1&" + encoded)
                .json()
                .path("next_page_token")
                .asText();

        assertThat(hashOf(token)).isEqualTo(hash);
    }

    /** Release 0.12.0 had the lists {@code numbers} and {@code last} in place of {@code results}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        924415a8 | "stats":{"results":[]}
        3bfdfe3e | "stats":{"group_by":["city"],"results":[]}
        174d6a07 | "stats":{"by":"minute","results":[{"numbers":"n"},{"sum":"n"},{"min":"n"},{"max":"n"}]}
        fd6fbfa9 | "stats":{"by":"hour","zone":"Asia/Kolkata","group_by":["city","key"],"results":[]}
        862d35d3 | "stats":{"by":"week","results":[{"last":"n"}]},"search":"Oslo","where":"n>=3"
        8bd2ee26 | "stats":{"by":"month","results":[{"sum":"n"}]},"decimal_mark":"comma"
        a6c1eea6 | "stats":{"by":"year","group_by":["n"],"results":[]},"key":"k1"
        """)
    void statsQueryHasTheHashOfItsReleasedToken(String hash, String fields) {
        AwkwardRecords.createTopic(api.tidemark(), "t");
        String record = """
            {"key":{"type":"STRING","data":"k1"},"value":{"type":"JSON","data":{"city":"Oslo","n":3}}}""";
        api.post(TOPICS + "/t/records", record);
        api.post(TOPICS + "/t/records", record);

        String token = api.post(TOPICS + "/t/records:read", "{\"max_bytes\":1," + fields + "}")
                .json()
                .path("next_page_token")
                .asText();

        assertThat(hashOf(token)).isEqualTo(hash);
    }

    private static String hashOf(String token) {
        return HexFormat.of().formatHex(Base64.getUrlDecoder().decode(token), HASH_AT, HASH_AT + 4);
    }
}
