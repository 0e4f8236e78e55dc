package io.tidemark.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.common.Bytes;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each record has its own object in packed/1, and all objects have one size. A trim has deleted the first record. */
class RepairOfPackedFileTest {
    private static final TopicPartition PARTITION = new TopicPartition(new TopicName("a"), 0);
    private static final int RECORDS = 24;

    @TempDir
    Path data;

    private byte[] written;
    private int objectBytes;

    @BeforeEach
    void writeRecords() throws IOException {
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            TestEnvironment env = new TestEnvironment(store.items(), store.objects(), new Random(1), Runnable::run) {};
            env.clock().setMillis(System.currentTimeMillis() - 3_600_000);
            env.create("a", 1, Map.of("retention.ms", "-1"));
            for (int i = 0; i < RECORDS; i++) {
                NewRecord record = new NewRecord(1_000, Optional.empty(), Optional.of(Bytes.utf8(value(i))), List.of());
                Bytes batch =
                        BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
                TestEnvironment.value(TestEnvironment.produce(env.process(), PARTITION, batch));
            }
            env.deleteBefore(PARTITION, 1);
        }
        written = Files.readAllBytes(data.resolve("packed/1"));
        objectBytes = written.length / RECORDS;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void damageOfAnySizeAndPlaceCostsOnlyTheObjectsThatItTouches(int seed) throws IOException {
        Random random = new Random(seed);
        byte[] bytes = written.clone();
        for (int places = 1 + random.nextInt(3); places > 0; places--) {
            int from = random.nextInt(RECORDS) * objectBytes + random.nextInt(random.nextBoolean() ? 20 : objectBytes);
            byte[] noise = new byte[Math.min(bytes.length - from, 1 + random.nextInt(1 << random.nextInt(17)))];
            if (random.nextBoolean()) {
                random.nextBytes(noise);
            }
            System.arraycopy(noise, 0, bytes, from, noise.length);
        }

        assertRepairs(bytes);
    }

    @Test
    void fileWithAnUnreadablePartIsKeptAndNamedButIsNoFinding() throws IOException {
        String out = assertRepairs(zeroed(5 * objectBytes - 100, 7 * objectBytes + 100));

        Path kept = data.resolve("packed/1.damaged");
        assertThat(kept).hasSize(written.length);
        assertThat(out).contains(kept.toString());
        assertThat(run("audit").out()).contains(kept.toString());
    }

    @Test
    void zeroedEndIsRepaired() throws IOException {
        assertRepairs(zeroed(written.length - 2 * objectBytes - 100, written.length));
    }

    @Test
    void zeroedFileIsRepaired() throws IOException {
        assertRepairs(zeroed(0, written.length));
    }

    @Test
    void shortFileIsRepairedWithoutItsManifest() throws IOException {
        Files.delete(data.resolve("manifest"));
        assertRepairs(Arrays.copyOf(written, written.length - 2 * objectBytes - 100));
    }

    @Test
    void damagedStateCostsNoRecord() throws IOException {
        assertRepairs(zeroed(5 * objectBytes, 5 * objectBytes + 1));
    }

    @Test
    void objectWhoseStateEndsTheDamagedPartSurvives() throws IOException {
        assertRepairs(zeroed(5 * objectBytes, 6 * objectBytes + 1));
    }

    @Test
    void damagedObjectBelowTheLogStartIsDeleted() throws IOException {
        assertRepairs(zeroed(200, 300));
    }

    private byte[] zeroed(int from, int to) {
        byte[] bytes = written.clone();
        Arrays.fill(bytes, from, to, (byte) 0);
        return bytes;
    }

    /** Returns what the repair has printed. */
    private String assertRepairs(byte[] damaged) throws IOException {
        Files.write(data.resolve("packed/1"), damaged);

        CommandResult repair = run("repair", "--give-up", "--yes");

        assertThat(repair.status()).as(repair.toString()).isZero();
        assertThat(repair.out()).doesNotContain("run `tidemark repair`");
        CommandResult audit = run("audit", "--deep");
        assertThat(audit.status()).as(audit.out()).isZero();
        assertThat(run("repair").out()).contains("There is nothing to repair.");
        assertReadable(IntStream.range(1, RECORDS)
                .filter(i -> isSound(i, damaged))
                .mapToObj(i -> (long) i)
                .toList());
        return repair.out();
    }

    /** The first byte of an object is its state, which has no data. */
    private boolean isSound(int object, byte[] damaged) {
        int from = object * objectBytes + 1;
        int to = (object + 1) * objectBytes;
        return to <= damaged.length && Arrays.equals(written, from, to, damaged, from, to);
    }

    private void assertReadable(List<Long> offsets) {
        List<Long> found = new ArrayList<>();
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            TestProcess log = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
            for (long next = offsets.isEmpty() ? RECORDS : offsets.get(0); next < RECORDS; ) {
                FetchedBatches fetched = (FetchedBatches)
                        TestEnvironment.fetch(log, PARTITION, next, 1 << 20, IsolationLevel.READ_COMMITTED);
                for (StoredBatch batch : fetched.batches()) {
                    if (batch.recordCount() > 0) {
                        assertThat(new String(batch.bytesWithOffset().toByteArray(), ISO_8859_1))
                                .contains(value(batch.baseOffset()));
                        found.add(batch.baseOffset());
                    }
                }
                assertThat(fetched.nextOffset()).isGreaterThan(next);
                next = fetched.nextOffset();
            }
        }
        assertThat(found).isEqualTo(offsets);
    }

    private static String value(long offset) {
        return Long.toString(100 + offset).repeat(1_500);
    }

    private CommandResult run(String command, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.add("--data=" + data);
        return CommandResult.of(command, all.toArray(String[]::new));
    }
}
