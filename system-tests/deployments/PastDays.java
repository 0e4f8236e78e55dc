import io.tidemark.Tidemark;
import io.tidemark.admin.NewTopic;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Gives a deployment a past, with a clock that is behind. "before" writes the topic payments for five days, until 23 hours ago.
 * "after" maintains it from then on, which joins its segments.
 *
 * <p>usage: PastDays ENDPOINT TABLE BUCKET before|after
 */
public final class PastDays {
    private static final Duration BUDGET = Duration.ofMinutes(10);

    public static void main(String[] arguments) {
        AwsSettings settings = AwsSettings.of(arguments[1], arguments[2]).withEndpoint(URI.create(arguments[0]));
        try (AwsStores stores = AwsStores.open(settings, new Random())) {
            TestEnvironment past = new TestEnvironment(stores.items(), stores.objects(), new Random(), Runnable::run) {};
            boolean isBefore = arguments[3].equals("before");
            past.clock().setMillis(System.currentTimeMillis() - Duration.ofHours(isBefore ? 148 : 23).toMillis());
            if (isBefore) {
                write(past);
            } else {
                join(past);
            }
        }
    }

    private static void write(TestEnvironment past) {
        Tidemark log = past.process();
        Topic topic = TestEnvironment.value(
                log.topics().create(new NewTopic("payments", Optional.of(2), Map.of("retention.ms", "-1"))));
        for (int day = 0; day < 5; day++) {
            log.maintain(new MaintenanceRequest(
                    BUDGET, Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE), Set.of(topic.name())));
            for (int partition = 0; partition < 2; partition++) {
                long firstMs = past.clock().millis() - 1_000 * (partition + 1);
                TestEnvironment.value(SweepEnvironment.produce(
                        log, topic, partition, LongStream.range(firstMs, firstMs + 400).toArray()));
            }
            past.passes(Duration.ofHours(25));
        }
    }

    private static void join(TestEnvironment past) {
        Tidemark log = past.process();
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
