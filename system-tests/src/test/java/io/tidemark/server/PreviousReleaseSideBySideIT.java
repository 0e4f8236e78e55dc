package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import io.tidemark.audit.AuditScope;
import io.tidemark.audit.DataIntegrityAudit;
import io.tidemark.cli.CommandResult;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Runs a server of release 0.2.0, which knows only layout 2, beside a server of today's code on the same stores. */
@NeedsAws
@Nightly
class PreviousReleaseSideBySideIT {
    private static final String REASON = "has layout version 3; this release reads version 2";

    /** Enough for both servers to seal a tail that has references of the other one. */
    private static final int RECORDS_OF_EACH = 25;

    private final AwsSettings stores = AwsTestEndpoint.newStores();
    private final AtomicInteger sent = new AtomicInteger();

    /** The acknowledged values of the partitions 0 and 1, by offset. */
    private final List<Map<Long, String>> acknowledged =
            List.of(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());

    @Test
    void bothWorkUntilTheLayoutIsRaisedAndThenTheOldOneRefusesPartitionsWithRuns() throws Exception {
        List<String> oldCommand =
                new ArrayList<>(List.of(PublishedRelease.script("0.2.0").toString(), "local"));
        oldCommand.addAll(options());
        try (ServerProcess oldServer = ServerProcess.run(oldCommand);
                AwsStores opened = AwsTestEndpoint.open(stores)) {
            URI oldUrl = oldServer.url();
            HttpApiClient old = new HttpApiClient(oldUrl);
            create(old, "shared");
            try (ServerProcess server = ServerProcess.start(options().toArray(String[]::new))) {
                bothWork(old, new HttpApiClient(server.url()));
            }

            migrate();

            // A running server would notice the new layout only after a minute.
            try (ServerProcess server = ServerProcess.start(options().toArray(String[]::new))) {
                HttpApiClient current = new HttpApiClient(server.url());
                oldOneStopsAtTheFirstRun(old, current);
                assertThat(PublishedRelease.maintain(oldUrl, "{\"topics\":[\"shared\"]}"))
                        .contains(REASON);
                assertThat(read(current, 0)).isEqualTo(acknowledged.get(0));
                assertThat(read(current, 1)).isEqualTo(acknowledged.get(1));
            }
            DataIntegrityAudit audit = new DataIntegrityAudit(opened.objects(), opened.items(), Clock.systemUTC());
            assertThat(audit.run(AuditScope.everything()).findings()).isEmpty();
        }
    }

    private void bothWork(HttpApiClient old, HttpApiClient current) throws Exception {
        create(current, "of-the-new-server");
        FutureTask<Boolean> oldWriter = new FutureTask<>(() -> appendMany(old, 0));
        new Thread(oldWriter).start();
        assertThat(appendMany(current, 0)).isTrue();
        assertThat(oldWriter.get(ConditionWaiter.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(isAcknowledged(append(current, 1))).isTrue();

        assertThat(old.get("/topics/of-the-new-server").status()).isEqualTo(200);
        assertThat(read(old, 0)).hasSize(2 * RECORDS_OF_EACH).isEqualTo(acknowledged.get(0));
        assertThat(read(current, 0)).isEqualTo(acknowledged.get(0));
    }

    private void oldOneStopsAtTheFirstRun(HttpApiClient old, HttpApiClient current) throws Exception {
        assertThat(isAcknowledged(append(old, 0))).as("before the first run").isTrue();
        FutureTask<JsonNode> oldWriter = new FutureTask<>(() -> {
            JsonNode answer;
            do {
                answer = append(old, 0);
            } while (isAcknowledged(answer));
            return answer;
        });
        new Thread(oldWriter).start();
        assertThat(appendMany(current, 0)).isTrue();
        assertThat(oldWriter
                        .get(ConditionWaiter.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                        .toString())
                .contains(REASON);

        for (int retry = 0; retry < 3; retry++) {
            assertThat(append(old, 0).toString()).contains(REASON);
        }
        assertThat(old.get("/topics/shared/partitions/0/records?offset=0").body())
                .contains(REASON);
        assertThat(isAcknowledged(append(old, 1)))
                .as("a partition without runs")
                .isTrue();
        assertThat(read(old, 1)).isEqualTo(acknowledged.get(1));
    }

    private List<String> options() {
        List<String> options = new ArrayList<>(List.of("--port", "0", "--kafka-port", "0"));
        options.addAll(PublishedRelease.optionsFor(stores));
        return options;
    }

    private void migrate() {
        String endpoint = stores.endpoint().orElseThrow().toString();
        CommandResult result = CommandResult.of(
                "migrate", "--endpoint", endpoint, "--table", stores.table(), "--bucket", stores.bucket());
        assertThat(result.out()).as(result.err()).startsWith("Migrated from layout 2 to layout 5");
    }

    private static void create(HttpApiClient api, String topic) throws IOException, InterruptedException {
        assertThat(api.post("/topics", "{\"topic_name\":\"" + topic + "\",\"partitions_count\":2}")
                        .status())
                .isEqualTo(201);
    }

    private boolean appendMany(HttpApiClient api, int partition) throws IOException, InterruptedException {
        for (int i = 0; i < RECORDS_OF_EACH; i++) {
            if (!isAcknowledged(append(api, partition))) {
                return false;
            }
        }
        return true;
    }

    /** Appends a record with a new value. It has no producer id, so nothing would hide a second copy. */
    private JsonNode append(HttpApiClient api, int partition) throws IOException, InterruptedException {
        String value = "record " + sent.incrementAndGet();
        String record =
                "{\"partition_id\":%d,\"value\":{\"type\":\"STRING\",\"data\":\"%s\"}}".formatted(partition, value);
        JsonNode answer = api.post("/topics/shared/records", record).json();
        if (isAcknowledged(answer)) {
            assertThat(acknowledged.get(partition).put(answer.path("offset").asLong(), value))
                    .isNull();
        }
        return answer;
    }

    private static boolean isAcknowledged(JsonNode answer) {
        return answer.path("error_code").asInt() == 200;
    }

    private static Map<Long, String> read(HttpApiClient api, int partition) throws IOException, InterruptedException {
        Map<Long, String> values = new TreeMap<>();
        while (true) {
            HttpApiClient.StatusAndBody page =
                    api.get("/topics/shared/partitions/" + partition + "/records?offset=" + values.size());
            assertThat(page.status()).as(page.body()).isEqualTo(200);
            JsonNode records = page.json().path("data");
            if (records.isEmpty()) {
                return values;
            }
            records.forEach(record -> values.put(
                    record.path("offset").asLong(),
                    record.path("value").path("data").asText()));
        }
    }
}
