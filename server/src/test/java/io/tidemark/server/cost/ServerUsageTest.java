package io.tidemark.server.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cluster.cost.CostCause;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ServerUsageTest {
    /** Servers of different releases read each other's text, so this must never change. */
    private static final String GOLDEN = """
            {"address":"a:9092","seconds":120,"mean":{"UPLOADS":[0,0,2.5,0]},"recent":{"APPENDS":[100,0.0001,0,0]},\
            "peak":[130,4,3,1],"clients":[["a \\"b\\"\\n","10.0.0.7","prompt",9,1700000000789]]}""";

    private static final ServerUsage USAGE = new ServerUsage(
            "a:9092",
            120,
            only(CostCause.UPLOADS, new Requests(0, 0, 2.5, 0)),
            only(CostCause.APPENDS, new Requests(100, 0.0001, 0, 0)),
            Optional.of(new Requests(130, 4, 3, 1)),
            List.of(new EarlyClient(
                    new EarlyClient.Key("a \"b\"\n", "10.0.0.7", "prompt"),
                    9,
                    Instant.ofEpochMilli(1_700_000_000_789L))),
            Requests.NONE);

    @Test
    void encodingMatchesGoldenText() {
        assertThat(USAGE.encode()).isEqualTo(GOLDEN);
        assertThat(ServerUsage.decode(GOLDEN)).isEqualTo(USAGE);
    }

    @Test
    void fieldOfALaterReleaseIsIgnored() {
        assertThat(ServerUsage.decode("{\"zone\":\"a\"," + GOLDEN.substring(1))).isEqualTo(USAGE);
    }

    @Test
    void avoidableRequestsAreAFieldOfTheirOwn() {
        String text = GOLDEN.replace("\"clients\"", "\"avoidable\":[19,0,2,0],\"clients\"");

        assertThat(ServerUsage.decode(text).avoidable()).isEqualTo(new Requests(19, 0, 2, 0));
        assertThat(ServerUsage.decode(text).encode()).isEqualTo(text);
    }

    private static RequestsByCause only(CostCause cause, Requests rates) {
        return RequestsByCause.from(each -> each == cause ? rates : Requests.NONE);
    }
}
