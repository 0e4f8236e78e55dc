package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.schemas.record.RecordPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpooledRecordsTest {
    private static final Clock CLOCK = Clock.fixed(Samples.NOW, ZoneOffset.UTC);
    private static final String LINE = "{\"time\":\"2026-05-20T16:00:00Z\"}\n";

    private final AtomicInteger parsed = new AtomicInteger();

    @TempDir
    Path directory;

    @AutoClose
    private Spool spool = Spool.temporary();

    @Test
    void recordsOfAllShapesComeBackEqual() {
        Random random = new Random(1);
        List<InputRecord> records =
                Stream.generate(() -> anyRecord(random)).limit(500).toList();
        SpooledRecords.Writer writer = new SpooledRecords.Writer(spool, 0);
        records.forEach(writer);
        SpooledRecords kept = writer.finish().orElseThrow();

        assertThat(recordsOf(kept)).isEqualTo(records);
        assertThat(recordsOf(kept)).isEqualTo(records);
    }

    @Test
    void recordWithoutOwnTimeGetsThatOfTheLaterPass() {
        SpooledRecords.Writer writer = new SpooledRecords.Writer(spool, 0);
        writer.accept(new InputRecord(1, new NewRecord(5, Optional.empty(), Optional.empty(), List.of()), false));

        assertThat(recordsOf(writer.finish().orElseThrow()))
                .containsExactly(new InputRecord(
                        1, new NewRecord(CLOCK.millis(), Optional.empty(), Optional.empty(), List.of()), false));
    }

    /** The records of a file take 79,000 bytes, in two chunks. */
    @ParameterizedTest
    @CsvSource({"0, 3000", "70000, 3000", "80000, 2000", "150000, 2000", "160000, 1000", "240000, 0"})
    void onlyFilesBeyondTheSharedLimitAreParsedAgain(long limit, int parsedAgain) throws IOException {
        spool = new Spool(directory, limit);
        Path path = Files.writeString(directory.resolve("a.jsonl"), LINE.repeat(1_000));
        List<InputFile> files = Stream.generate(() -> check(path)).limit(3).toList();
        parsed.set(0);

        List<InputRecord> records = new ArrayList<>();
        files.forEach(file -> file.read(records::add));

        assertThat(records).hasSize(3_000);
        assertThat(parsed).hasValue(parsedAgain);
        assertThat(spool.size()).isEqualTo(79L * (3_000 - parsedAgain));
    }

    @Test
    void fileIsParsedAgainIfTheTemporaryFileCannotBeWritten() throws IOException {
        spool = new Spool(directory.resolve("missing"), Long.MAX_VALUE);
        InputFile file = check(Files.writeString(directory.resolve("a.jsonl"), LINE.repeat(1_000)));

        List<InputRecord> records = new ArrayList<>();
        file.read(records::add);

        assertThat(records).hasSize(1_000);
        assertThat(parsed).hasValue(2_000);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void temporaryFileHasNoNameAndMode600() throws IOException {
        Path temporary = Files.createDirectory(directory.resolve("tmp")).toRealPath();
        spool = new Spool(temporary, Long.MAX_VALUE);
        check(Files.writeString(directory.resolve("a.jsonl"), LINE));

        assertThat(temporary).isEmptyDirectory();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            List<Path> open =
                    descriptors.filter(link -> leadsInto(temporary, link)).toList();
            assertThat(open).hasSize(1);
            assertThat(Files.getPosixFilePermissions(open.getFirst()))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    private static boolean leadsInto(Path directory, Path link) {
        try {
            return Files.readSymbolicLink(link).startsWith(directory);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    @Test
    void overwrittenFileGivesNoKeptRecord() throws IOException {
        Path path = Files.writeString(directory.resolve("a.jsonl"), LINE.repeat(10_000));
        InputFile file = check(path);
        Files.writeString(path, LINE.repeat(9_999) + LINE.replace("16", "17"));

        List<InputRecord> records = new ArrayList<>();
        assertThatThrownBy(() -> file.read(records::add)).isInstanceOf(FileBytes.ChangedException.class);
        assertThat(records).isEmpty();
    }

    private InputFile check(Path path) {
        SchemaStep counter = new SchemaStep() {
            @Override
            public Optional<String> optionForJson() {
                return Optional.empty();
            }

            @Override
            public NewRecord apply(
                    InputRecord input, Map<RecordPart, Decoded> decoded, Function<String, RuntimeException> refusal) {
                parsed.incrementAndGet();
                return input.record();
            }
        };
        return InputFile.check(
                InputFileTest.bytes(path),
                Samples.options(List.of()),
                CLOCK,
                Optional.empty(),
                Optional.of(counter),
                spool,
                _ -> {});
    }

    private static List<InputRecord> recordsOf(SpooledRecords kept) {
        List<InputRecord> records = new ArrayList<>();
        kept.forEach(CLOCK, records::add);
        return records;
    }

    private static InputRecord anyRecord(Random random) {
        List<RecordHeader> headers = Stream.generate(() -> new RecordHeader("h" + random.nextInt(), anyBytes(random)))
                .limit(random.nextInt(3))
                .toList();
        return new InputRecord(
                random.nextLong(),
                new NewRecord(random.nextInt(1_000) - 1, anyBytes(random), anyBytes(random), headers),
                true,
                random.nextBoolean() ? OptionalInt.empty() : OptionalInt.of(random.nextInt(3)),
                random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(random.nextLong()),
                random.nextBoolean());
    }

    /** Some are missing, some are empty, and some are larger than a chunk. */
    private static Optional<Bytes> anyBytes(Random random) {
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(17))];
        random.nextBytes(bytes);
        return random.nextInt(5) == 0 ? Optional.empty() : Optional.of(Bytes.wrap(bytes));
    }
}
