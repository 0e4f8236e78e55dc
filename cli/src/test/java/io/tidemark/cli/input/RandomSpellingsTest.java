package io.tidemark.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.tidemark.Exhaustive;
import io.tidemark.cli.input.Samples.Loaded;
import io.tidemark.store.SeededTestRunner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes known times in random spellings, positions, zones and encodings. A file must get its true times, or be
 * refused. A file that has only parts from the lists of ordinary ones must not be refused. A file with two readings may
 * get the other one, with a note that says so.
 */
@Exhaustive
class RandomSpellingsTest {
    /** The first list is ordinary, and the second is not. */
    private record Choices(List<String> ordinary, List<String> unusual) {}

    private static final Choices DATES = new Choices(
            List.of(
                    "yyyy-MM-dd",
                    "yyyy/MM/dd",
                    "yyyy.M.d",
                    "dd/MMM/yyyy",
                    "d MMM yyyy",
                    "EEE, dd MMM yyyy",
                    "MMM d, yyyy"),
            List.of(
                    "dd/MM/yyyy",
                    "M/d/yyyy",
                    "dd.MM.yy",
                    "yyyyMMdd",
                    "yyMMdd",
                    "MMM d",
                    "dd-MMM-yy",
                    "dd MMM yy",
                    "yyyy-MMM-dd",
                    "MM-dd",
                    "yyyy年M月d日"));
    private static final Choices GAPS = new Choices(
            List.of(" ", "'T'", "_", "  ", " - ", ":", " 'at' "), List.of("-", "", " EEE ", " '--' ", "~", "."));
    private static final Choices CLOCKS = new Choices(
            List.of("HH:mm:ss", "HH:mm:ss.SSS", "H:mm:ss", "HH:mm:ss.SSSSSS", "h:mm:ss a", "hh:mm:ss.SSSa"),
            List.of("HHmmss", "HH.mm.ss", "HH-mm-ss", "H:m:s", "HH:mm:ss:SSS", "HH:mm:ss,SSS", "HH'h'mm'm'ss"));
    private static final Choices ZONES = new Choices(
            List.of("", "XXX", "xx", " xx", " xxx", " VV", " O", " '('OOOO')'"),
            List.of(" x", "x", " z", " '('z')'", " zzzz", " '['xxx']'", " '/' xxx", " 'TZ='VV"));

    /** A line is its position with the time for @, and a message. */
    private static final Choices POSITIONS = new Choices(
            List.of(
                    "@ ",
                    "[@] ",
                    "INFO @ ",
                    "WARN [main] @ ",
                    "web-1  | @ ",
                    "host7 @: ",
                    "level=info time=\"@\" msg="),
            List.of("a b c @ ", "(@) ", "<13>@ ", "@|", "@\t", "pid=7 [@] ", "{\"at\":\"@\"} "));

    private static final List<String> MESSAGES = List.of(
            "started",
            "GET /a?from=2020-01-01",
            "Köln, Süd",
            "10.0.0.1 connected",
            "retry at 2031-01-01 10:00:00",
            "7");
    private static final Choices CONTINUATIONS = new Choices(
            List.of(
                    "\tat com.example.App.main(App.java:7)",
                    "Caused by: expired at 2015-10-21T07:28:00Z",
                    "Last-Modified: Wed, 21 Oct 2015 07:28:00 GMT",
                    "  2015-10-21 07:28:00 indented",
                    "since 2015-10-21",
                    "#0 {main}"),
            List.of("Wednesday, October 21, 2015", "took 00:00:05", "1445412480 bytes"));

    /** The continuations that could also begin a record, with the time that such a record has in a zone. */
    private static final Map<String, Function<ZoneId, Instant>> LIKE_RECORDS = Map.of(
            "1445412480 bytes", _ -> Instant.ofEpochSecond(1_445_412_480),
            "since 2015-10-21",
                    zone -> LocalDate.of(2015, 10, 21).atStartOfDay(zone).toInstant());

    private static final List<String> BANNERS = List.of(
            "",
            "START RequestId: 8f507cfc Version: $LATEST\n",
            "  .   ____  _\n =====|_|====\n :: Spring Boot ::  (v3.2.3)\n\n",
            "#Version: 1.0\n#Date: 2015-10-21 07:28:00\n",
            "# 2015-10-21 written by a tool\n");
    private static final List<ZoneId> REGIONS = Stream.of(
                    "UTC",
                    "Europe/Berlin",
                    "America/New_York",
                    "Asia/Kolkata",
                    "America/Sao_Paulo",
                    "Asia/Jakarta",
                    "Australia/Sydney",
                    "Asia/Kathmandu",
                    "Pacific/Honolulu")
            .map(ZoneId::of)
            .toList();

    @TempDir
    Path directory;

    private int loadedUnusual;
    private int refused;

    @Test
    void fileGetsItsTrueTimesOrIsRefusedAndOrdinaryOnesAreNeverRefused() throws InterruptedException {
        SeededTestRunner.forEach(1_500, 30_000, this::check);

        if (System.getProperty("tidemark.seed") == null) {
            assertThat(List.of(loadedUnusual, refused)).allMatch(count -> count > 0);
        }
    }

    @Test
    void fileWithTwoReadingsGetsANoteThatNamesTheOtherLines() {
        RandomFile file = new RandomFile(836_592_634);

        Loaded loaded = load(file);

        assertSecondReadingIsReported(file, loaded);
        assertThat(loaded.summary().notes())
                .contains("lines with a timestamp in a different position or format, joined to the previous record: 2"
                        + " (first on line 2)");
    }

    /** Its first line begins with "host7 Mar 10:12:6:0Z:". */
    @Test
    void unpaddedTimeAfterAColonIsNotTakenForANetworkAddress() {
        assertThatThrownBy(() -> load(new RandomFile(609_614_825)))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("seems to have a time");
    }

    private Loaded load(RandomFile file) {
        return new Samples(directory, file.machineZone).load(file.name, file.bytes, file.arguments, Samples.NOW);
    }

    private void check(long seed) {
        RandomFile file = new RandomFile(seed);
        Loaded loaded;
        try {
            loaded = load(file);
        } catch (InputException e) {
            assertThat(file.isOrdinary)
                    .as("%s is refused: %s", file, e.getMessage())
                    .isFalse();
            assertThat(e).as("%s", file).hasMessageContaining(" --");
            refused++;
            return;
        }
        if (!file.isOrdinary && !loaded.times().equals(file.times)) {
            assertSecondReadingIsReported(file, loaded);
            return;
        }
        assertThat(loaded.times()).as("%s", file).isEqualTo(file.times);
        if (!file.isOrdinary) {
            loadedUnusual++;
        }
    }

    /** If the true times have an unknown spelling, continuations can be taken for the records. The notes must count all other lines. */
    private static void assertSecondReadingIsReported(RandomFile file, Loaded loaded) {
        List<String> lines = file.text
                .lines()
                .filter(line -> !line.isBlank())
                .dropWhile(line -> line.startsWith("#"))
                .toList();
        List<Integer> joined = loaded.summary().notes().stream()
                .filter(note -> note.matches("lines (before the first|without a) timestamp, joined to the .*"))
                .map(note -> Integer.valueOf(note.replaceAll(".*: ", "")))
                .toList();
        assertThat(loaded.times()).as("%s", file).isNotEmpty().isIn(file.otherReadings());
        assertThat(loaded.values())
                .as("%s", file)
                .allMatch(value -> value.lines().anyMatch(LIKE_RECORDS::containsKey));
        assertThat(joined.stream().reduce(Integer::sum))
                .as("%s", file)
                .contains(lines.size() - loaded.records().size());
    }

    private static final class RandomFile {
        private final Random random;
        private final boolean mayBeUnusual;
        private final List<String> arguments = new ArrayList<>();
        private final List<Instant> times = new ArrayList<>();
        private final ZoneId machineZone;
        private final ZoneId zoneOfBareTimes;
        private final String text;
        private final byte[] bytes;
        private String name = "sample";
        private boolean isOrdinary = true;

        RandomFile(long seed) {
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.mayBeUnusual = random.nextBoolean();
            ZoneId zone = any(REGIONS);
            String clock = pick(CLOCKS);
            String zonePattern = pick(ZONES).replace(" VV", zone.getId().equals("UTC") ? " 'UTC'" : " VV");
            String pattern = pick(DATES) + pick(GAPS) + clock + zonePattern;
            this.machineZone = any(REGIONS);
            // A time that names its zone must not depend on the option. An abbreviation needs it.
            if (zonePattern.isEmpty() || (zonePattern.contains("z") && random.nextBoolean())) {
                arguments.add("--zone=" + zone);
            }
            this.zoneOfBareTimes = arguments.isEmpty() ? machineZone : zone;
            chooseTimes(zone, clock.contains("S") ? ChronoUnit.MILLIS : ChronoUnit.SECONDS);
            arguments.add("--year=" + times.get(0).atZone(zone).getYear());
            List<String> written = times.stream()
                    .map(DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH).withZone(zone)::format)
                    .toList();
            String lines = switch (random.nextInt(4)) {
                case 0 -> table(written);
                case 1 -> json(written);
                default -> log(written);
            };
            this.text = random.nextInt(4) == 0 ? lines.replace("\n", "\r\n") : lines;
            this.bytes = pack(encode(text));
        }

        /** Returns the times that the file has if the continuations of one kind are its records. */
        List<List<Instant>> otherReadings() {
            return LIKE_RECORDS.entrySet().stream()
                    .map(kind -> text.lines()
                            .filter(kind.getKey()::equals)
                            .map(_ -> kind.getValue().apply(zoneOfBareTimes))
                            .toList())
                    .toList();
        }

        /** Some files cross the night in which the clocks go back. */
        private void chooseTimes(ZoneId zone, ChronoUnit precision) {
            Instant start = Instant.parse("2022-01-01T00:00:00Z").plusSeconds(random.nextInt(100_000_000));
            ZoneOffsetTransition transition = zone.getRules().nextTransition(start);
            Optional<Instant> change = Optional.empty();
            if (transition != null && random.nextInt(4) == 0) {
                change = Optional.of(transition.getInstant().minus(90, ChronoUnit.MINUTES));
            }
            Instant time = change.orElse(start);
            for (int left = change.isPresent() ? 40 : 2 + random.nextInt(10); left > 0; left--) {
                times.add(time.truncatedTo(precision));
                time = time.plusMillis(
                        change.isPresent() ? 300_000 + random.nextInt(600_000) : random.nextInt(4_000_000));
            }
            isOrdinary &= change.isPresent()
                    || times.stream()
                            .allMatch(
                                    each -> zone.getRules().getTransition(LocalDateTime.ofInstant(each, zone)) == null);
        }

        private String log(List<String> written) {
            name += any(List.of("", ".log", ".txt"));
            String position = pick(POSITIONS);
            StringBuilder lines = new StringBuilder(any(BANNERS));
            for (String time : written) {
                lines.append(position.replace("@", time)).append(any(MESSAGES)).append('\n');
                while (random.nextInt(5) == 0) {
                    lines.append(pick(CONTINUATIONS)).append('\n');
                }
            }
            return lines.toString();
        }

        private String table(List<String> written) {
            name += any(List.of("", ".csv"));
            String separator = any(List.of(",", ";", "\t", "|"));
            StringBuilder rows = new StringBuilder(any(List.of("", "Orders\n\n")) + "id" + separator + "time\n");
            for (String time : written) {
                rows.append(
                        random.nextInt(100) + separator + (time.contains(separator) ? '"' + time + '"' : time) + "\n");
            }
            return rows.toString();
        }

        private String json(List<String> written) {
            List<String> objects = written.stream()
                    .map(time -> "{\"id\":7,\"time\":\"" + time + "\"}")
                    .toList();
            int form = random.nextInt(mayBeUnusual ? 3 : 2);
            isOrdinary &= form < 2;
            return switch (form) {
                case 0 -> String.join("\n", objects) + "\n";
                case 1 -> "[" + String.join(",\n", objects) + "]";
                default -> "{\"generated_at\":\"2015-10-21T07:28:00Z\",\"items\":[" + String.join(",", objects) + "]}";
            };
        }

        private byte[] encode(String content) {
            Charset western = Charset.forName("windows-1252");
            int choice = random.nextInt(8);
            if (choice == 0 && western.newEncoder().canEncode(content)) {
                if (mayBeUnusual) {
                    isOrdinary = false;
                } else {
                    arguments.add("--encoding=" + western);
                }
                return content.getBytes(western);
            }
            return switch (choice) {
                case 1 -> ("\uFEFF" + content).getBytes(UTF_8);
                case 2 -> ("\uFEFF" + content).getBytes(StandardCharsets.UTF_16LE);
                case 3 -> content.getBytes(StandardCharsets.UTF_16);
                default -> content.getBytes(UTF_8);
            };
        }

        private byte[] pack(byte[] content) {
            int choice = random.nextInt(6);
            if (choice > 0) {
                return choice == 1 ? Zstd.compress(content) : content;
            }
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
                gzip.write(content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return packed.toByteArray();
        }

        private String pick(Choices choices) {
            boolean isUnusual = mayBeUnusual && random.nextInt(3) == 0;
            isOrdinary &= !isUnusual;
            return any(isUnusual ? choices.unusual() : choices.ordinary());
        }

        private <T> T any(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        @Override
        public String toString() {
            return name + " " + arguments + " on a machine in " + machineZone + ":\n" + text;
        }
    }
}
