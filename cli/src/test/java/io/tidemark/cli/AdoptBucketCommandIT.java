package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.common.Bytes;
import io.tidemark.layout.ObjectId;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

@NeedsAws
class AdoptBucketCommandIT {
    private final AwsSettings live = AwsTestEndpoint.newStores();
    private final AwsSettings other = new AwsSettings(
            AwsTestEndpoint.newStores().table(),
            live.bucket(),
            live.region(),
            live.endpoint(),
            live.checksums(),
            live.limits());

    @Test
    void emptyTableGetsTheBucketOnlyByForce() {
        assertThat(maintain(live)).isEmpty();
        try (AwsStores stores = AwsTestEndpoint.open(live)) {
            stores.objects()
                    .putIfAbsent(ObjectId.create(Instant.EPOCH, new Random(1)).objectKey(), Bytes.utf8("x"));
        }

        CommandResult refused = adopt("--force=false");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("does not refer to any object", "--force");
        assertThat(maintain(other)).contains("belongs to the table " + live.table(), "--table " + other.table());
        assertThat(adopt("--force"))
                .isEqualTo(new CommandResult(
                        0,
                        "The restore repeats 0 erasures made after the backup.\nThe table " + live.table()
                                + " is retired.\nThe bucket now belongs to the table " + other.table() + ".\n",
                        ""));
        assertThat(maintain(other)).isEmpty();
        assertThat(maintain(live)).contains("belongs to the table " + other.table());
    }

    @Test
    void unmarkedBucketWithAnUnknownOldTableIsAdoptedOnlyByForce() {
        CommandResult refused = adopt("--yes");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("stop all servers and functions", "--force");
        assertThat(adopt("--force").out())
                .contains("No table was retired", "now belongs to the table " + other.table());
    }

    private CommandResult adopt(String option) {
        return CommandResult.of(
                "adopt-bucket",
                option,
                "--endpoint=" + other.endpoint().orElseThrow(),
                "--table=" + other.table(),
                "--bucket=" + other.bucket());
    }

    /** Returns the reasons of the failures. */
    private static String maintain(AwsSettings settings) {
        try (AwsStores stores = AwsTestEndpoint.open(settings)) {
            return new TestProcess(stores.objects(), stores.items(), ProductionRuntimeEnvironment.create())
                    .maintain(MaintenanceRequest.due(Duration.ofMinutes(10))).failed().stream()
                            .map(MaintenanceReport.Incident::reason)
                            .collect(Collectors.joining());
        }
    }
}
