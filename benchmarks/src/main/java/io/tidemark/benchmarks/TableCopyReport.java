package io.tidemark.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import io.tidemark.Log;
import io.tidemark.TidemarkServices;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.lake.DirectoryCatalog;
import io.tidemark.lake.Lake;
import io.tidemark.lake.LakeReport;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Prints how fast a topic of JSON records is copied into a table, in MB of the log per second and core. It divides by
 * the CPU time of the whole process, so the garbage collector and the JIT compiler count. The log is in memory, and the
 * table is in a temporary directory. It prints pairs for benchmarks/pairs.sh, and the argument says how many.
 */
public final class TableCopyReport {
    private static final String COLUMNS = "id long, at timestamp, price decimal(18,2), weight double, paid boolean,"
            + " status string, country string /customer/country";
    private static final int RECORDS = 400_000;
    private static final int RECORDS_PER_BATCH = 200;
    private static final int PARTITIONS = 4;
    private static final int WARM_UP_PAIRS = 4;
    private static final long START_MS = 1_790_000_000_000L;
    private static final List<String> COUNTRIES = List.of("DE", "FR", "JP", "BR", "US", "IN", "NG", "NO");
    private static final List<String> STATES = List.of("new", "packed", "shipped", "returned");

    private TableCopyReport() {}

    public static void main(String[] arguments) {
        int pairs = arguments.length == 0 ? 5 : Integer.parseInt(arguments[0]);
        for (int pair = -WARM_UP_PAIRS; pair < pairs; pair++) {
            String speeds = measure(COLUMNS) + "\t" + measure("");
            if (pair >= 0) {
                System.out.println("copying with seven typed columns, against none\tMB/s\t" + speeds);
            }
        }
    }

    private static double measure(String columns) {
        try (EmbeddedStore store = EmbeddedStore.inMemory();
                DirectoryCatalog catalog = DirectoryCatalog.temporary()) {
            RuntimeEnvironment environment =
                    new RuntimeEnvironment(Clock.systemUTC(), new Random(1), _ -> {}, Runnable::run);
            TidemarkServices services = TidemarkServices.withDefaults(store.objects(), store.items(), environment);
            fill(services.log(), columns);
            // Otherwise the copy would pay for moving the new log to the old generation.
            System.gc();
            long startNanos = cpuNanos();
            LakeReport report = new Lake(services, catalog, Clock.systemUTC()).run(() -> true);
            if (report.rows() != RECORDS || report.rowsWithError() > 0) {
                throw new IllegalStateException("the copy is not complete: " + report);
            }
            return report.bytes() * 1e3 / (cpuNanos() - startNanos);
        }
    }

    private static void fill(Log log, String columns) {
        Map<String, String> configs = Map.of(TopicConfig.TABLE_ENABLE, "true", TopicConfig.TABLE_COLUMNS, columns);
        log.topics().create(new NewTopic("orders", Optional.of(PARTITIONS), configs));
        Random random = new Random(1);
        for (int batch = 0; batch < RECORDS / RECORDS_PER_BATCH; batch++) {
            List<NewRecord> records = IntStream.range(batch * RECORDS_PER_BATCH, (batch + 1) * RECORDS_PER_BATCH)
                    .mapToObj(id -> order(id, random))
                    .toList();
            TopicPartition partition = new TopicPartition(new TopicName("orders"), batch % PARTITIONS);
            log.batchWrites()
                    .produce(new ProduceRequest(
                            Optional.empty(),
                            List.of(new PartitionBatch(partition, BatchWriter.plain(records, Optional.empty())))));
        }
    }

    private static NewRecord order(int id, Random random) {
        long timeMs = START_MS + id * 7L;
        int customer = random.nextInt(100_000);
        String json = "{\"id\":" + id + ",\"at\":\"" + Instant.ofEpochMilli(timeMs)
                + "\",\"price\":" + BigDecimal.valueOf(random.nextInt(100_000), 2)
                + ",\"weight\":" + random.nextInt(50_000) / 1000.0
                + ",\"paid\":" + random.nextBoolean()
                + ",\"status\":\"" + STATES.get(random.nextInt(STATES.size()))
                + "\",\"customer\":{\"number\":" + customer + ",\"email\":\"customer" + customer
                + "@example.com\",\"country\":\"" + COUNTRIES.get(customer % COUNTRIES.size())
                + "\"},\"items\":[" + random.nextInt(9_999) + "," + random.nextInt(9_999)
                + "],\"trace\":\"" + new UUID(random.nextLong(), random.nextLong()) + "\"}";
        return new NewRecord(
                timeMs, Optional.of(Bytes.utf8("customer-" + customer)), Optional.of(Bytes.utf8(json)), List.of());
    }

    private static long cpuNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }
}
