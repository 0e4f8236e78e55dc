import io.tidemark.TestProcess;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Gives a deployment a past, with a clock that is behind. "friday" writes the topic payments for three days, and then the topic
 * shipments, 73 hours ago. "weekend" merges these writes, and writes payments twice more. "last-day" begins 23 hours ago.
 * It joins the segments of payments, and its sweeps delete the objects of Friday's last writes.
 *
 * <p>usage: PastDays ENDPOINT TABLE BUCKET friday|weekend|last-day
 */
public final class PastDays {
    private static final Duration BUDGET = Duration.ofMinutes(10);

    public static void main(String[] arguments) {
        AwsSettings settings = AwsSettings.of(arguments[1], arguments[2]).withEndpoint(URI.create(arguments[0]));
        try (AwsStores stores = AwsStores.open(settings, new Random())) {
            TestEnvironment past = new TestEnvironment(stores.items(), stores.objects(), new Random(), Runnable::run) {};
            int hoursAgo = Map.of("friday", 123, "weekend", 48, "last-day", 23).get(arguments[3]);
            past.clock().setMillis(System.currentTimeMillis() - Duration.ofHours(hoursAgo).toMillis());
            switch (arguments[3]) {
                case "friday" -> writeUntilFriday(past);
                case "weekend" -> writeOnWeekend(past);
                default -> join(past);
            }
        }
    }

    private static void writeUntilFriday(TestEnvironment past) {
        Topic payments = past.create("payments", 2, Map.of("retention.ms", "-1"));
        for (int day = 0; day < 2; day++) {
            write(past, payments);
            past.passes(Duration.ofHours(25));
            merge(past, payments);
        }
        write(past, payments);
        write(past, past.create("shipments", 1, Map.of("retention.ms", "-1")));
    }

    private static void writeOnWeekend(TestEnvironment past) {
        Topic payments = describe(past, "payments");
        merge(past, payments);
        merge(past, describe(past, "shipments"));
        past.process().maintain(new MaintenanceRequest(BUDGET, Set.of(MaintenanceStepName.SWEEP), Set.of()));
        write(past, payments);
        past.passes(Duration.ofHours(25));
        merge(past, payments);
        write(past, payments);
    }

    private static Topic describe(TestEnvironment past, String name) {
        return TestEnvironment.value(past.process().topics().describe(new TopicName(name)));
    }

    private static void write(TestEnvironment past, Topic topic) {
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            long firstMs = past.clock().millis() - 1_000 * (partition + 1);
            TestEnvironment.value(SweepEnvironment.produce(
                    past.process(), topic, partition, LongStream.range(firstMs, firstMs + 400).toArray()));
        }
    }

    private static void merge(TestEnvironment past, Topic topic) {
        past.process()
                .maintain(new MaintenanceRequest(
                        BUDGET, Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE), Set.of(topic.name())));
    }

    private static void join(TestEnvironment past) {
        TestProcess log = past.process();
        int joins = 0;
        for (int run = 0; run < 7; run++) {
            MaintenanceReport report = log.maintain(MaintenanceRequest.due(BUDGET));
            joins += report.done().getOrDefault(MaintenanceStepName.JOIN, 0);
            if (log.maintain(new MaintenanceRequest(BUDGET, Set.of(MaintenanceStepName.SWEEP), Set.of()))
                    .swept()
                    .isEmpty()) {
                throw new IllegalStateException("no sweep has run: " + report);
            }
            past.passes(Duration.ofHours(3));
        }
        if (joins != 2) {
            throw new IllegalStateException("expected a join in each partition, but there were " + joins);
        }
    }
}
