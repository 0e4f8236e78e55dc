package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.layout.LogSegment;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Release 0.9.0 has no repair, but reads, maintains and audits what a repair has left. */
@NeedsAws
@Nightly
class RepairBesideReleaseIT {
    private final AwsSettings stores = AwsTestEndpoint.newStores();

    @AutoClose
    private final AwsStores opened = AwsTestEndpoint.open(stores);

    private final TestEnvironment today =
            new TestEnvironment(opened.items(), opened.objects(), new Random(1), Runnable::run) {};

    @Test
    void releaseAcceptsTheGapsOfARepair() throws Exception {
        Topic topic = today.create("orders", 1, Map.of("retention.ms", "-1"));
        for (int offset = 0; offset < 5; offset++) {
            TestEnvironment.value(SweepEnvironment.produce(today.process(), topic, 0, offset));
            today.passes(Duration.ofHours(25));
            today.process()
                    .maintain(new MaintenanceRequest(
                            Duration.ofMinutes(10),
                            Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE),
                            Set.of(topic.name())));
        }
        loseSegments(topic.partition(0), 0, 2, 4);
        List<String> repair = new ArrayList<>(List.of("--give-up", "--yes"));
        repair.addAll(PublishedRelease.optionsFor(stores));
        assertThat(CommandResult.of("repair", repair.toArray(String[]::new)).out())
                .contains("3 records lost", "repaired");

        try (ServerProcess server = ServerProcess.run(PublishedRelease.command(
                "0.9.0", stores, "local", "--port", "0", "--kafka-port", "0", "--maintenance-interval", "off"))) {
            URI url = server.url();
            assertThat(PublishedRelease.maintain(url, "{\"topics\":[\"orders\"]}"))
                    .contains("\"failed\":[]");
            assertThat(CommandResult.of("read", "orders", "--url", url.toString())
                            .out()
                            .lines())
                    .satisfiesExactly(
                            line -> assertThat(line).contains("\"offset\":1,"),
                            line -> assertThat(line).contains("\"offset\":3,"));
        }
        assertThat(PublishedRelease.audit("0.9.0", stores, "orders")).contains("findings  none");
    }

    private void loseSegments(PartitionId partition, long... offsets) {
        for (long offset : offsets) {
            ItemKey key = LogSegment.key(partition, offset);
            LogSegment segment = LogSegment.decode(key, today.items().get(key).orElseThrow());
            today.objects().delete(List.of(segment.objectKey(partition)));
        }
    }
}
