package io.tidemark.server;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.Tidemark;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.Places;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.StoredPlaces;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shares the stores with a server of a release that knows no {@link Places}. After each change, the lookups of both must
 * equal a full scan, and both audits must find nothing.
 */
@NeedsAws
@SuppressWarnings("NullAway.Init") // the test starts the release
@Nightly
class PlacesBesideReleasesIT {
    private static final long FIRST_MS = 1_700_000_000_000L;

    /** Two batches are too large for one span. */
    private static final int VALUE_BYTES = 2_100;

    /** Batches of this age are due for a seal and a merge. */
    private static final Duration OLD_ENOUGH = Duration.ofHours(25);

    private static final int KEYS = 20;
    private static final int LOOKUPS = 8;

    private final AwsSettings stores = AwsTestEndpoint.newStores();

    @AutoClose
    private final AwsStores opened = AwsTestEndpoint.open(stores);

    private final TestEnvironment today =
            new TestEnvironment(opened.items(), opened.objects(), new Random(54), Runnable::run) {};

    private Path script;
    private URI oldUrl;
    private HttpApiClient old;

    /** The releases, with the layouts of their stores. */
    static Stream<Arguments> releases() {
        return Stream.of(Arguments.of("0.4.0", 4), Arguments.of("0.3.0", 3), Arguments.of("0.2.0", 2));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void lookupsStayExactWhileAReleaseChangesTheLog(String version, long layout) throws Exception {
        script = PublishedRelease.script(version);
        try (ServerProcess server =
                runOld("local", "--port", "0", "--kafka-port", "0", "--maintenance-interval", "off")) {
            oldUrl = server.url();
            old = new HttpApiClient(oldUrl);
            // The first topic decides the layout of a store.
            post("/topics", "{\"topic_name\":\"first\"}");
            Log kept = new Log("kept");
            Log compacted = new Log("compacted");

            todayWritesPlaces(kept);
            releaseAppends(kept);
            releaseMerges(kept);
            releaseDeletesRecords(kept);
            // That release cannot be asked to rebuild an index.
            if (!version.equals("0.2.0")) {
                releaseRebuildsTheIndex(kept);
            }
            releaseCompacts(compacted);
        }
        assertThat(new StoreLayout(opened.items(), Clock.systemUTC()).read()).isEqualTo(layout);
    }

    private void todayWritesPlaces(Log log) throws Exception {
        log.appendYesterday(150);
        log.maintainToday(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        log.appendYesterday(20);

        assertThat(log.entries())
                .map(entry -> entry.places().orElseThrow().getClass().getSimpleName())
                .containsExactly("InSegment", "InSegment", "InPage");
        log.assertBothAreRight();
    }

    private void releaseAppends(Log log) throws Exception {
        log.appendByRelease(3);
        log.maintainByRelease("seal");

        assertThat(log.entries())
                .hasSize(4)
                .last()
                .matches(entry -> entry.places().isEmpty());
        log.assertBothAreRight();
    }

    private void releaseMerges(Log log) throws Exception {
        log.maintainByRelease("merge");

        log.assertBothAreRight();
        log.assertTodayAddsPlacesTo(1);
    }

    /** The new log start is inside a span of the first entry, which the release then deletes. */
    private void releaseDeletesRecords(Log log) throws Exception {
        log.deleteByRelease(61);

        log.assertBothAreRight();
    }

    private void releaseRebuildsTheIndex(Log log) throws Exception {
        log.maintainByRelease("rebuild-index");

        log.assertBothAreRight();
        log.assertTodayAddsPlacesTo(2);
    }

    private void releaseCompacts(Log log) throws Exception {
        log.appendYesterday(KEYS);
        log.maintainToday(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        List<TimeIndexEntry> placed = log.entries();
        assertThat(StoredPlaces.segmentsWithoutPlaces(opened.items(), log.id)).isEmpty();

        log.compactByRelease();

        assertThat(log.entries()).as("entries that name the replaced object").isEqualTo(placed);
        assertThat(StoredPlaces.segmentsWithoutPlaces(opened.items(), log.id)).hasSize(1);
        log.assertBothAreRight();

        // A compaction moves this offset last. So this is the state that it leaves if it stops just before.
        ItemUpdate undo =
                ItemUpdate.builder().set(PartitionHead.CLEANED, ItemValue.of(0)).build();
        opened.items().update(PartitionHead.key(log.id), undo);
        assertThat(today.head(log.id).offsets().cleaned()).isZero();
        log.assertBothAreRight();
    }

    private void setClockBack(Duration time) {
        today.clock().setMillis(Clock.systemUTC().millis() - time.toMillis());
    }

    private void post(String target, String body) throws Exception {
        HttpApiClient.StatusAndBody answer = old.post(target, body);
        assertThat(answer.status()).as(answer.body()).isBetween(200, 204);
    }

    private ServerProcess runOld(String... arguments) throws IOException {
        // These processes end before the optimizing JIT compiler pays off.
        List<String> command =
                new ArrayList<>(List.of("env", "TIDEMARK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1", script.toString()));
        command.addAll(List.of(arguments));
        command.addAll(PublishedRelease.optionsFor(stores));
        return ServerProcess.run(command);
    }

    /** A topic with one partition. */
    private final class Log {
        private final TopicPartition partition;
        private final PartitionId id;
        private final String path;

        /** The timestamps of the records that the log must have, by offset. */
        private final NavigableMap<Long, Long> expected = new TreeMap<>();

        private long next;

        Log(String name) {
            this.partition = new TopicPartition(new TopicName(name), 0);
            this.path = "/topics/" + name;
            // A partition takes no object that is much older than its topic.
            setClockBack(OLD_ENOUGH);
            this.id = today.create(name, 1, Map.of("retention.ms", "-1")).partition(0);
        }

        /** Appends batches of two records with today's code. */
        void appendYesterday(int batches) {
            setClockBack(OLD_ENOUGH);
            Tidemark writer = today.process();
            for (int i = 0; i < batches; i++) {
                Bytes batch = BatchWriter.plain(List.of(nextRecord(), nextRecord()), Optional.empty());
                value(TestEnvironment.produce(writer, partition, batch));
            }
        }

        /** Every seventh record is late. */
        private NewRecord nextRecord() {
            long timestampMs = FIRST_MS + 10 * next - (next % 7 == 6 ? 45 : 0);
            Bytes key = Bytes.utf8("key " + next % KEYS);
            expected.put(next++, timestampMs);
            return new NewRecord(
                    timestampMs, Optional.of(key), Optional.of(Bytes.wrap(new byte[VALUE_BYTES])), List.of());
        }

        void maintainToday(MaintenanceStepName... steps) {
            setClockBack(Duration.ZERO);
            MaintenanceRequest request =
                    new MaintenanceRequest(Duration.ofMinutes(10), Set.of(steps), Set.of(partition.topic()));
            assertThat(today.maintain(StoreInterceptor.NONE, request).failed()).isEmpty();
        }

        void appendByRelease(int records) throws Exception {
            for (int i = 0; i < records; i++) {
                Instant time = Instant.ofEpochMilli(nextRecord().timestampMs());
                post(path + "/records", "{\"partition_id\":0,\"timestamp\":\"" + time + "\"}");
            }
        }

        void deleteByRelease(long before) throws Exception {
            post(path + "/records:delete", "{\"partitions\":[{\"partition_id\":0,\"before_offset\":" + before + "}]}");
            expected.headMap(before).clear();
            invoke("remove");
        }

        void compactByRelease() throws Exception {
            post(path + "/configs:alter", "{\"data\":[{\"name\":\"cleanup.policy\",\"value\":\"compact\"}]}");
            maintainByRelease("compact");
            expected.headMap(next - KEYS).clear();
        }

        void maintainByRelease(String step) throws Exception {
            assertThat(invoke(step)).containsPattern("\"" + step + "\":[1-9]");
        }

        private String invoke(String step) throws Exception {
            String event = "{\"topics\":[\"%s\"],\"steps\":[\"%s\"]}"
                    .formatted(partition.topic().value(), step);
            String report = PublishedRelease.maintain(oldUrl, event);
            assertThat(report).contains("\"failed\":[]");
            return report;
        }

        List<TimeIndexEntry> entries() {
            return StoredPlaces.entries(opened.items(), id);
        }

        void assertTodayAddsPlacesTo(int segments) throws Exception {
            assertThat(StoredPlaces.segmentsWithoutPlaces(opened.items(), id)).hasSize(segments);
            maintainToday(MaintenanceStepName.ADD_PLACES);
            assertThat(StoredPlaces.segmentsWithoutPlaces(opened.items(), id)).isEmpty();
            assertBothAreRight();
        }

        void assertBothAreRight() throws Exception {
            setClockBack(Duration.ZERO);
            try (ServerProcess audit = runOld("audit", "--deep")) {
                assertThat(scan()).isEqualTo(expected);
                Tidemark reader = today.process();
                for (long timeMs : times()) {
                    long first = expected.entrySet().stream()
                            .filter(record -> record.getValue() >= timeMs)
                            .map(Map.Entry::getKey)
                            .findFirst()
                            .orElse(-1L);
                    assertThat(value(TestEnvironment.list(reader, partition, timeMs))
                                    .offset()
                                    .orElse(-1L))
                            .as("today's lookup of %d", timeMs)
                            .isEqualTo(first);
                    HttpApiClient.StatusAndBody found =
                            old.get(path + "/partitions/0/offset?offset_type=timestamp&timestamp=" + timeMs);
                    assertThat(found.json().path("offset").asText())
                            .as("the release's lookup of %d: %s", timeMs, found)
                            .isEqualTo(Long.toString(first));
                }
                assertThat(today.audit().findings()).isEmpty();
                String report = audit.output();
                assertThat(audit.status()).as(report + audit.errors()).isZero();
            }
        }

        private Map<Long, Long> scan() {
            long low = today.head(id).offsets().low();
            return today.fetch(partition, low, 1 << 20).batches().stream()
                    .flatMap(batch -> batch.records().stream())
                    .filter(record -> record.offset() >= low)
                    .collect(Collectors.toMap(record -> record.offset(), record -> record.timestampMs()));
        }

        /** Returns times from before the first record to after the last, and those on both sides of each entry's end. */
        private Set<Long> times() {
            Set<Long> times = new TreeSet<>();
            for (int i = 0; i <= LOOKUPS; i++) {
                times.add(FIRST_MS + 10 * next * i / LOOKUPS - 1);
            }
            entries().forEach(entry -> times.addAll(List.of(entry.timestampMs(), entry.timestampMs() + 1)));
            return times;
        }
    }
}
