package io.tidemark.server;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.Tidemark;
import io.tidemark.cli.CommandResult;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.RecordFilter;
import io.tidemark.range.TimeRange;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RequestDeadline;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.StoredObject;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Shares the stores with a server of release 0.7.0, which knows neither key files nor joins. The clock of today's code is days
 * behind, so that the release finds all its objects old enough for a merge or a sweep.
 */
@NeedsAws
@Nightly
@SuppressWarnings("NullAway.Init") // the test starts the release
class KeysAndJoinsBesideReleaseIT {
    private static final String REFUSAL = "has layout version 5";
    private static final String SWEEP = "{\"steps\":[\"sweep\"]}";
    private static final int KEYS = 7;
    private static final int BATCH_RECORDS = 3;

    private final AwsSettings stores = AwsTestEndpoint.newStores();

    @AutoClose
    private final AwsStores opened = AwsTestEndpoint.open(stores);

    private final TestEnvironment today =
            new TestEnvironment(opened.items(), opened.objects(), new Random(99), Runnable::run) {};

    private URI oldUrl;
    private HttpApiClient old;

    @Test
    void releaseKeepsTheKeyIndexTrueAndRefusesJoinedSegments() throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "TIDEMARK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1"));
        command.add(PublishedRelease.script("0.7.0").toString());
        command.addAll(List.of("local", "--port", "0", "--kafka-port", "0", "--maintenance-interval", "off"));
        command.addAll(PublishedRelease.optionsFor(stores));
        try (ServerProcess server = ServerProcess.run(command)) {
            oldUrl = server.url();
            old = new HttpApiClient(oldUrl);
            // The first topic decides the layout of a store.
            assertThat(old.post("/topics", "{\"topic_name\":\"first\"}").status())
                    .isEqualTo(201);
            today.clock()
                    .setMillis(Clock.systemUTC().millis() - Duration.ofDays(10).toMillis());
            Log kept = new Log("kept", "delete");
            Log compacted = new Log("compacted", "compact");

            releaseSealsAndMerges(kept, 4);
            releaseSealsAndMerges(compacted, 1);
            compacted.maintainByRelease("compact");
            compacted.first = compacted.end - KEYS;
            releaseSweeps(kept);
            compacted.assertReadsByKeyEqualAScan();

            todayJoinsAndTrims(kept);
            releaseRefuses(kept);
            assertThat(consume(kept))
                    .isEqualTo(kept.offsets().mapToObj(n -> n + " value " + n).toList());
            today.clock().setMillis(Clock.systemUTC().millis());
            today.assertAudited("at the end");
        }
    }

    /** In each round, today's code seals 16 batches with filters, and the release seals two without. */
    private void releaseSealsAndMerges(Log log, int rounds) throws Exception {
        for (int round = 0; round < rounds; round++) {
            log.append(18);
            for (String step : List.of("seal", "merge")) {
                log.maintainByRelease(step);
                log.assertReadsByKeyEqualAScan();
            }
            log.maintainToday(MaintenanceStepName.INDEX_KEYS);
            assertThat(KeyFileList.read(today.items(), log.id).countIndexed(0, log.end))
                    .isEqualTo(log.end);
        }
    }

    private void releaseSweeps(Log log) throws Exception {
        List<String> keyFiles =
                objects().stream().filter(key -> key.endsWith(".keys")).toList();
        String orphan = log.putOrphan();

        String report = PublishedRelease.maintain(oldUrl, SWEEP);
        // On a busy machine, a run ends before it has listed all objects.
        while (report.contains("\"finished\":false")) {
            report = PublishedRelease.maintain(oldUrl, SWEEP);
        }

        assertThat(keyFiles).hasSize(2);
        assertThat(objects())
                .as(report)
                .containsAll(keyFiles)
                .contains(BucketMark.key(1))
                .doesNotContain(orphan);
        log.assertReadsByKeyEqualAScan();
    }

    private void todayJoinsAndTrims(Log log) {
        assertThat(log.segments()).hasSize(4);
        String[] options = PublishedRelease.optionsFor(stores).toArray(String[]::new);
        assertThat(CommandResult.of("migrate", options).out()).startsWith("Migrated from layout 4 to");

        log.maintainToday(MaintenanceStepName.JOIN);
        today.passes(Duration.ofDays(2));
        log.maintainToday(MaintenanceStepName.JOIN);
        assertThat(log.segments()).hasSize(1);

        log.first = 20L * BATCH_RECORDS + 1;
        today.deleteBefore(log.partition, log.first);
        log.maintainToday(MaintenanceStepName.JOIN);
        assertThat(today.fetch(log.partition, log.first, 1 << 20)
                        .batches()
                        .get(0)
                        .records())
                .hasSize(BATCH_RECORDS - 1);
        log.assertReadsByKeyEqualAScan();
    }

    private void releaseRefuses(Log log) throws Exception {
        log.putOrphan();
        List<String> objects = objects();
        List<LogSegment> segments = log.segments();

        assertThat(PublishedRelease.maintain(oldUrl, SWEEP)).contains(REFUSAL);
        assertThat(PublishedRelease.maintain(oldUrl, "{\"topics\":[\"kept\"]}")).contains(REFUSAL);
        assertThat(old.get("/topics/kept/partitions/0/records?offset=" + log.first)
                        .body())
                .contains(REFUSAL);
        assertThat(old.get("/topics/kept/records?key=0").body()).contains(REFUSAL);

        assertThat(objects()).isEqualTo(objects);
        assertThat(log.segments()).isEqualTo(segments);
    }

    private List<String> consume(Log log) throws Exception {
        ServerOptions options = ServerOptions.DEFAULT
                .withLocation(new StorageBackend.Endpoint(
                        stores.endpoint().orElseThrow(), stores.table(), stores.bucket(), Optional.empty()))
                .withPort(0)
                .withKafkaPort(0)
                .withMaintenanceInterval(Optional.empty());
        var partition =
                new org.apache.kafka.common.TopicPartition(log.partition.topic().value(), 0);
        List<String> records = new ArrayList<>();
        try (LocalServer server = LocalServer.startOn(
                        new ItemAndObjectStores(opened.objects(), opened.items(), Optional.empty(), () -> {}),
                        options);
                var consumer = new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", server.kafkaAddress(), "auto.offset.reset", "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(List.of(partition));
            while (consumer.position(partition, ConditionWaiter.PATIENCE) < log.end) {
                var polled = consumer.poll(ConditionWaiter.PATIENCE);
                assertThat(polled).isNotEmpty();
                polled.forEach(record -> records.add(record.offset() + " " + record.value()));
            }
        }
        return records;
    }

    private List<String> objects() {
        return opened.objects().list(LogSegment.KEY_PREFIX, "", 1_000).stream()
                .map(StoredObject::key)
                .toList();
    }

    /** A topic with one partition. It must have the offsets from {@code first} up to {@code end}. */
    private final class Log {
        private final TopicPartition partition;
        private final PartitionId id;
        private long first;
        private long end;

        Log(String name, String policy) {
            this.partition = new TopicPartition(new TopicName(name), 0);
            this.id = today.create(
                            name,
                            1,
                            Map.of("retention.ms", "-1", "cleanup.policy", policy, TopicConfig.KEY_INDEX, "true"))
                    .partition(0);
        }

        void append(int batches) {
            Tidemark writer = today.process();
            for (int i = 0; i < batches; i++, end += BATCH_RECORDS) {
                List<NewRecord> records = LongStream.range(end, end + BATCH_RECORDS)
                        .mapToObj(n -> new NewRecord(
                                n, Optional.of(keyAt(n)), Optional.of(Bytes.utf8("value " + n)), List.of()))
                        .toList();
                value(TestEnvironment.produce(writer, partition, BatchWriter.plain(records, Optional.empty())));
            }
        }

        void maintainToday(MaintenanceStepName step) {
            MaintenanceRequest request =
                    new MaintenanceRequest(Duration.ofMinutes(10), Set.of(step), Set.of(partition.topic()));
            assertThat(today.maintain(StoreInterceptor.NONE, request).failed()).isEmpty();
        }

        void maintainByRelease(String step) throws Exception {
            String event = "{\"topics\":[\"%s\"],\"steps\":[\"%s\"]}"
                    .formatted(partition.topic().value(), step);
            assertThat(PublishedRelease.maintain(oldUrl, event))
                    .contains("\"failed\":[]")
                    .containsPattern("\"" + step + "\":[1-9]");
        }

        /** Stores an object that a working sweep deletes. */
        String putOrphan() {
            String key = LogSegment.objectKey(
                    id, ObjectId.create(today.now(), today.environment().random()), 0);
            opened.objects().putIfAbsent(key, Bytes.utf8("orphan"));
            return key;
        }

        List<LogSegment> segments() {
            return today.items().query(LogSegment.below(id, end, 100)).entries().stream()
                    .map(found -> LogSegment.decode(found.key(), found.item()))
                    .toList();
        }

        LongStream offsets() {
            return LongStream.range(first, end);
        }

        void assertReadsByKeyEqualAScan() {
            List<StoredRecord> all = read(Optional.empty(), RangeQuery.Order.TIME);
            assertThat(all)
                    .map(StoredRecord::offset)
                    .isEqualTo(offsets().boxed().toList());
            for (int key = 0; key < KEYS; key++) {
                RecordFilter filter = RecordFilter.ofKey(keyAt(key));
                List<StoredRecord> wanted =
                        new ArrayList<>(all.stream().filter(filter::matches).toList());
                assertThat(read(Optional.of(filter), RangeQuery.Order.TIME)).isEqualTo(wanted);
                Collections.reverse(wanted);
                assertThat(read(Optional.of(filter), RangeQuery.Order.NEWEST)).isEqualTo(wanted);
            }
        }

        private List<StoredRecord> read(Optional<RecordFilter> filter, RangeQuery.Order order) {
            RangeSelection selection =
                    new RangeSelection(partition.topic(), Set.of(), TimeRange.ALL, IsolationLevel.READ_COMMITTED);
            RangeQuery query = new RangeQuery(selection, Optional.empty(), order, false, false, filter);
            PageLimits limits = new PageLimits(20, 1 << 20, record -> 100, RequestDeadline.NONE);
            List<StoredRecord> records = new ArrayList<>();
            Optional<String> token = Optional.empty();
            do {
                RangePage page = value(today.process().readRange(query, token, limits));
                page.records().forEach(found -> records.add(found.record()));
                token = page.nextToken();
            } while (token.isPresent());
            return records;
        }
    }

    private static Bytes keyAt(long offset) {
        return Bytes.utf8(Long.toString(offset % KEYS));
    }
}
