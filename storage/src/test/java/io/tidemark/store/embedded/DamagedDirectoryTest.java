package io.tidemark.store.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages each file of a data directory. Then either the start is refused, or each read gives the acknowledged records
 * or fails. No intact byte is destroyed, each error names the file, and the audit finds what a read has found.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(SilencedLogger.LOCK)
@SuppressWarnings("NullAway.Init") // writeDirectories sets the fields
class DamagedDirectoryTest {
    @RegisterExtension
    static final SilencedLogger SILENCED = SilencedLogger.of("io.tidemark");

    private static final TopicPartition PARTITION = new TopicPartition(new TopicName("t"), 0);
    private static final String PACKED = "packed/1";
    private static final int RECORDS = 40;
    private static final int SECTOR = 512;

    private final ManualClock clock = new ManualClock(TestEnvironment.START.toEpochMilli());
    private final List<Bytes> acknowledged = new ArrayList<>();

    private Path root;
    private DirectoryContent stopped;
    private DirectoryContent killed;

    /** Writes a segment, small objects and packed objects. After the kill, half of the records are only in the journal. */
    @BeforeAll
    void writeDirectories(@TempDir Path directory) throws IOException {
        root = directory;
        Path data = root.resolve("original");
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            JavaApi api = new JavaApi(log(store));
            api.createTopic("t", 1, Map.of());
            append(api, RECORDS / 4);
            clock.advance(Duration.ofHours(25));
            api.maintain(List.of("seal", "merge", "remove"), List.of("t"));
            append(api, RECORDS / 4);
        }
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            JavaApi api = new JavaApi(log(store));
            append(api, RECORDS / 2);
            api.fetch("t", 0, 0, false).batches().forEach(batch -> acknowledged.add(Bytes.wrap(batch)));
            killed = DirectoryContent.of(data);
        }
        stopped = DirectoryContent.of(data);
        assertThat(acknowledged).hasSize(RECORDS);
        assertThat(stopped.files().keySet()).contains(PACKED).anyMatch(name -> name.startsWith("objects/segments/"));
    }

    private void append(JavaApi api, int count) {
        for (int i = 0; i < count; i++) {
            clock.advance(Duration.ofMillis(1));
            Bytes batch = RawBatchBuilder.plain("x".repeat(i % 2 == 0 ? 4_100 : 10), clock.millis());
            api.produce(Optional.empty(), "t", 0, batch.toByteArray());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Exhaustive
    void damageOfAnyFileIsNoticedOrHarmless(boolean wasKilled) throws InterruptedException {
        DirectoryContent intact = wasKilled ? killed : stopped;
        SeededTestRunner.forEach(2, 20, seed -> {
            Random random = new Random(seed);
            intact.files().forEach((name, content) -> {
                if (!content.isEmpty()) {
                    int position = positionIn(content, random);
                    check(name, intact.withFlippedBit(name, position, random.nextInt(Byte.SIZE)));
                    check(name, intact.withLength(name, positionIn(content, random)));
                    check(name, intact.with(name, withoutSector(content, positionIn(content, random))));
                }
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Exhaustive
    void missingOrShortenedFileIsNoticedOrHarmless(boolean wasKilled) {
        DirectoryContent intact = wasKilled ? killed : stopped;
        intact.files().forEach((name, content) -> {
            if (!name.equals("lock")) {
                check(name, intact.without(name));
            }
            if (!content.isEmpty()) {
                check(name, intact.withLength(name, content.size() - 1));
                check(name, intact.withLength(name, 0));
            }
        });
    }

    /** The checksum of a batch does not cover its first bytes. */
    @Test
    @Exhaustive
    void flippedBitInTheHeaderOfABatchInASegmentIsNoticedOrHarmless() {
        String segment = stopped.files().ceilingKey("objects/segments/");
        for (int position : List.of(0, 7, 11, 16)) {
            check(segment, stopped.withFlippedBit(segment, position, 0));
            check(segment, stopped.withFlippedBit(segment, acknowledged.get(0).size() + position, 1));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 30, 500})
    void flippedBitInAPackedObjectFailsAtMostItsOwnRecord(int position) throws IOException {
        // The packed objects before these were merged into the segment.
        int sixthObject = stopped.file(PACKED).size() / (RECORDS / 2) * 5;
        Path data = write(stopped.withFlippedBit(PACKED, sixthObject + position, 2));

        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            assertThat(failedReads(store, PACKED)).isEqualTo(position == 0 ? 0 : 1);
            assertThat(store.findDamage()).singleElement().asString().contains(PACKED);
        }
    }

    @Test
    void damagedObjectStopsOnlyTheMergeOfItsOwnPartition() throws IOException {
        Path data = root.resolve("neighbours");
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            JavaApi api = new JavaApi(log(store));
            api.createTopic("t", 2, Map.of());
            for (int partition = 0; partition < 2; partition++) {
                api.produce(
                        Optional.empty(),
                        "t",
                        partition,
                        RawBatchBuilder.plain("x".repeat(4_100), clock.millis()).toByteArray());
            }
        }
        DirectoryContent.of(data).withFlippedBit(PACKED, 500, 0).writeTo(data);
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            Clock later = Clock.offset(clock, Duration.ofHours(25));
            TestProcess log = new TestProcess(
                    store.objects(),
                    store.items(),
                    new RuntimeEnvironment(later, new Random(1), _ -> {}, Runnable::run));

            assertThat(log.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)))
                            .toString())
                    .contains(PACKED + " is damaged");

            assertThat(store.objects().list("segments/", "", 9))
                    .singleElement()
                    .matches(segment -> segment.key().contains("/1/"));
            assertThat(store.findDamage()).as("the damaged object is kept").hasSize(1);
        }
    }

    @Test
    void fetchGetsTheBatchBeforeADamagedObject() throws IOException {
        Path data = root.resolve("second");
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            JavaApi api = new JavaApi(log(store));
            api.createTopic("t", 1, Map.of());
            for (String letter : List.of("x", "y")) {
                byte[] batch = RawBatchBuilder.plain(letter.repeat(4_100), clock.millis())
                        .toByteArray();
                api.produce(Optional.empty(), "t", 0, batch);
            }
        }
        DirectoryContent.of(data).withFlippedBit(PACKED, 6_000, 0).writeTo(data);
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            FetchRequest request = new FetchRequest(
                    PARTITION, 0, 1 << 20, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty());

            assertThat(log(store).fetch(request))
                    .isInstanceOfSatisfying(
                            FetchedBatches.class,
                            fetched -> assertThat(fetched.nextOffset()).isOne());
        }
    }

    @Test
    void lastAcknowledgedWriteIsNotTakenForATornEnd() throws IOException {
        assertRefused(
                ItemFiles.WRITES,
                killed.withFlippedBit(ItemFiles.WRITES, usedBytes(killed.file(ItemFiles.WRITES)) - 1, 0));
        assertRefused(PACKED, killed.withLength(PACKED, killed.file(PACKED).size() - 1));
    }

    @Test
    void tornEndsAreRemovedWithoutAnError() throws IOException {
        Bytes journal = killed.file(ItemFiles.WRITES);
        Bytes packed = killed.file(PACKED);
        Path data = write(killed.with(PACKED, Bytes.concat(List.of(packed, packed.slice(0, 1_000))))
                .with(
                        ItemFiles.WRITES,
                        Bytes.concat(List.of(journal.slice(0, usedBytes(journal)), journal.slice(0, 30)))));

        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            assertThat(failedReads(store, "no file")).isZero();
            assertThat(store.findDamage()).isEmpty();
        }
        assertThat(data.resolve(PACKED)).hasSize(packed.size());
    }

    /** Without a manifest, the files themselves must show the damage. */
    @Test
    void damageInTheDirectoryOfAReleaseIsNoticed() throws IOException {
        DirectoryContent old = DirectoryContent.of(
                ReleasedSample.killed(2, root.resolve("layout 2")).data());
        int databaseBytes = old.file(ItemFiles.DATABASE).size();
        assertRefused(ItemFiles.DATABASE, old.without(ItemFiles.DATABASE));
        assertRefused(ItemFiles.DATABASE, old.withLength(ItemFiles.DATABASE, 0));
        assertRefused(ItemFiles.DATABASE, old.withLength(ItemFiles.DATABASE, databaseBytes - 1));
        assertRefused(
                ItemFiles.DATABASE, old.withLength(ItemFiles.DATABASE, databaseBytes - BlockChecksums.BLOCK_BYTES));
        assertRefused(ItemFiles.WRITES, old.without(ItemFiles.WRITES));
        for (int position : List.of(0, 5, 11, 12, 19, 25, 20_000)) {
            assertRefused(ItemFiles.WRITES, old.withFlippedBit(ItemFiles.WRITES, position, 6));
        }
        for (int position : List.of(3, 100)) {
            DirectoryContent damaged = old.withFlippedBit(PACKED, position, 0);
            Path data = write(damaged);
            try (EmbeddedStore store = EmbeddedStore.openAndUpgrade(data, _ -> {})) {
                // The start replaces a file without a readable object by a copy that it keeps.
                assertThat(Stream.concat(store.findDamage().stream(), store.keptFiles().stream()))
                        .singleElement()
                        .asString()
                        .contains(PACKED);
            }
            assertThat(DirectoryContent.of(data).files().values()).contains(damaged.file(PACKED));
        }
    }

    @Test
    void directoryWithoutItsManifestStartsWithWhatIsLeft() throws IOException {
        try (EmbeddedStore store =
                EmbeddedStore.open(write(stopped.without(PACKED).without("manifest")))) {
            assertThat(failedReads(store, "tidemark audit")).isEqualTo(RECORDS * 3 / 8);
            assertThat(failedReads(store, "is lost")).isEqualTo(RECORDS * 3 / 8);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeThatIsOpenForReadingChangesNoByte(boolean wasKilled) throws IOException {
        DirectoryContent before =
                (wasKilled ? killed : stopped).without("lock").with("side/1", Bytes.utf8("left over"));
        Path data = write(before);

        try (EmbeddedStore store = EmbeddedStore.openReadOnly(data)) {
            assertThat(failedReads(store, "no file")).isZero();
            assertThatThrownBy(() -> store.objects().delete(List.of("a"))).hasMessageContaining("read-only");
            assertThatThrownBy(() -> new JavaApi(log(store)).deleteTopic("t")).hasMessageContaining("read-only");
        }
        assertThat(DirectoryContent.of(data)).isEqualTo(before);
    }

    private void check(String name, DirectoryContent damaged) {
        try {
            Path data = write(damaged);
            int failed;
            try (EmbeddedStore store = EmbeddedStore.open(data)) {
                failed = failedReads(store, name.replaceFirst("^objects/", ""));
            } catch (DataDirectoryException refusal) {
                assertRefused(name, damaged);
                return;
            }
            assertThat(DirectoryContent.of(data).files())
                    .as("the objects after damage of %s", name)
                    .containsAllEntriesOf(damaged.files().subMap("objects/", "q"));
            if (failed > 0) {
                try (EmbeddedStore store = EmbeddedStore.openReadOnly(data)) {
                    assertThat(new DataIntegrityAudit(store.objects(), store.items(), clock, Runnable::run)
                                    .run(TestAudits.EVERYTHING)
                                    .findings())
                            .as("the audit after damage of %s", name)
                            .isNotEmpty();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertRefused(String name, DirectoryContent damaged) throws IOException {
        Path data = write(damaged);
        String path = data.toRealPath().resolve(name) + " ";
        for (Runnable open : List.<Runnable>of(
                () -> EmbeddedStore.open(data).close(),
                () -> EmbeddedStore.openAndUpgrade(data, _ -> {}).close(),
                () -> EmbeddedStore.openReadOnly(data).close())) {
            assertThatThrownBy(open::run)
                    .as("damage of %s", name)
                    .isInstanceOfSatisfying(
                            DataDirectoryException.class,
                            refusal -> assertThat(refusal.isDamage()).isTrue())
                    .hasMessageContaining(path)
                    .hasMessageFindingMatch("Restore|Delete it");
        }
        assertThat(DirectoryContent.of(data)).isEqualTo(damaged);
    }

    /** Reads each record alone. It must be the acknowledged one, or fail with an error that contains this text. */
    private int failedReads(EmbeddedStore store, String text) {
        TestProcess log = log(store);
        assertThat(new JavaApi(log).lookUp("t", 0, -1, false).get(0)).isEqualTo(RECORDS);
        int failed = 0;
        for (int offset = 0; offset < RECORDS; offset++) {
            FetchResult result = TestEnvironment.fetch(log, PARTITION, offset, 1, IsolationLevel.READ_UNCOMMITTED);
            if (result instanceof FetchResult.FailedFetch failure) {
                assertThat(failure.details().error()).isEqualTo(KafkaError.CORRUPT_MESSAGE);
                assertThat(failure.details().message()).contains(text);
                failed++;
            } else {
                assertThat(((FetchedBatches) result).batches().get(0).bytesWithOffset())
                        .as("offset %s after damage of %s", offset, text)
                        .isEqualTo(acknowledged.get(offset));
            }
        }
        return failed;
    }

    private TestProcess log(EmbeddedStore store) {
        return new TestProcess(
                store.objects(),
                store.items(),
                new RuntimeEnvironment(clock, new Random(clock.millis()), _ -> {}, Runnable::run));
    }

    private Path write(DirectoryContent content) throws IOException {
        return content.writeTo(Files.createTempDirectory(root, "damaged"));
    }

    /** Leaves out the zeros with which a journal ends, because they hold nothing. */
    private static int positionIn(Bytes content, Random random) {
        return random.nextInt(usedBytes(content));
    }

    private static int usedBytes(Bytes content) {
        int used = content.size();
        while (used > 1 && content.at(used - 1) == 0) {
            used--;
        }
        return used;
    }

    private static Bytes withoutSector(Bytes content, int position) {
        byte[] bytes = content.toByteArray();
        int from = position - position % SECTOR;
        Arrays.fill(bytes, from, Math.min(from + SECTOR, bytes.length), (byte) 0);
        return Bytes.wrap(bytes);
    }
}
