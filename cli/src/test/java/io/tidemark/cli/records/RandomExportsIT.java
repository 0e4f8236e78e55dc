package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.client.NewRecord;
import io.tidemark.client.Tidemark;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops an export at a random byte or request, changes its topic, and goes on. After each run, the file has whole records, each once
 * and in order. After a run with status 0, it lacks only the records that a failed run has named.
 */
@Exhaustive
class RandomExportsIT {
    private static final int RUNS = 6;
    private static final Pattern LOSS =
            Pattern.compile("partition (\\d+): (?:the offsets|offset) (\\d+)(?: to (\\d+))? \\w+ deleted");

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @AutoClose
    private static final Tidemark CLIENT =
            Tidemark.builder().url(SERVER.url().toString()).connect();

    @TempDir
    Path directory;

    /** Each value names its partition and its offset, with a line end between them. */
    private enum Format {
        VALUE("", "(\\d+)\n(\\d+)\\.\n"),
        CSV("time,partition,offset,key,value\n", "[-\\d :.+]{29},\\d+,\\d+,,\"(\\d+)\n(\\d+)\\.\"\n"),
        JSONL("", "\\{\"partition_id\":[^\n]{90,150}\"data\":\"(\\d+)\\\\n(\\d+)\\.\"}}\n");

        final String header;
        final Pattern record;

        Format(String header, String record) {
            this.header = header;
            this.record = Pattern.compile("\\G" + record);
        }
    }

    private record Position(int partition, int offset) {}

    @Test
    void eachRunEndsWithAWholeFileOrWithAnError() throws InterruptedException {
        SeededTestRunner.forEach(25, 300, seed -> {
            try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
                new Story(seed, proxy).play();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private final class Story {
        private final Random random;
        private final UnreliableProxy proxy;
        private final Export export;
        private final Format format;
        private final String order;
        private final String before;
        private final List<Integer> starts = new ArrayList<>();
        private final List<Integer> ends = new ArrayList<>();

        /** The records that were deleted before the read began, and those that a run has named. */
        private final Set<Position> excused = new HashSet<>();

        private boolean isOtherTopic;

        Story(long seed, UnreliableProxy proxy) {
            // The first numbers of neighbouring seeds are alike.
            this.random = new Random(new Random(seed).nextLong());
            this.proxy = proxy;
            this.export = new Export(directory, "seed-" + seed, proxy.url(), "seed-" + seed);
            List<Format> formats = List.of(Format.values());
            this.format = formats.get(random.nextInt(formats.size()));
            this.order = random.nextBoolean() ? "time" : "partition";
            this.before = random.nextBoolean() ? "" : "an earlier line\n";
        }

        void play() throws IOException {
            Files.writeString(export.out(), before);
            // Small pages also make the command read in splits.
            int pageRecords = List.of(40, 150, 20_000).get(random.nextInt(3));
            proxy.rewrite(text -> text.replaceAll("\"limit\":\\d{3,}", "\"limit\":" + pageRecords)
                    .replaceAll("(split_bytes\":)\\d+", "$1800"));
            create();
            for (int run = 0; run < RUNS; run++) {
                AtomicInteger requests = new AtomicInteger(random.nextInt(3) == 0 ? random.nextInt(8) : 1_000_000);
                proxy.refuse(403, _ -> requests.getAndDecrement() <= 0);
                int recordBytes = format == Format.VALUE ? 7 : format == Format.CSV ? 45 : 190;
                run(random.nextBoolean() ? random.nextInt(400 * recordBytes) : Long.MAX_VALUE);
                change();
            }
            proxy.refuse(403, _ -> false);
            run(Long.MAX_VALUE);
            assertThat(run(Long.MAX_VALUE)).isEqualTo(isOtherTopic ? 1 : 0);
            command("delete", "--yes");
        }

        private int run(long capacity) throws IOException {
            String earlier = Files.readString(export.out());

            CommandResult result = export.runWithCapacityFor(capacity, "--format=" + format, "--order=" + order);

            assertThat(result.out()).startsWith(earlier);
            if (isOtherTopic) {
                assertThat(result.status()).isEqualTo(1);
                assertThat(result.out()).isEqualTo(earlier);
                return result.status();
            }
            LOSS.matcher(result.err()).results().forEach(loss -> {
                int partition = Integer.parseInt(loss.group(1));
                int last = Integer.parseInt(loss.group(loss.group(3) == null ? 2 : 3));
                assertThat(result.status()).isEqualTo(1);
                assertThat(last).isLessThan(starts.get(partition));
                positions(partition, Integer.parseInt(loss.group(2)), last + 1).forEach(excused::add);
            });
            List<Position> printed = parse(result.out());
            for (int partition = 0; partition < ends.size(); partition++) {
                int own = partition;
                List<Position> ofPartition = printed.stream()
                        .filter(position -> position.partition() == own)
                        .toList();
                assertThat(ofPartition).map(Position::offset).isSorted().doesNotHaveDuplicates();
                if (result.status() == 0) {
                    assertThat(ofPartition)
                            .isEqualTo(positions(partition, 0, ends.get(partition))
                                    .filter(position -> !excused.contains(position))
                                    .toList());
                }
            }
            return result.status();
        }

        private List<Position> parse(String file) {
            if (file.equals(before)) {
                return List.of();
            }
            assertThat(file).startsWith(before + format.header);
            String records = file.substring((before + format.header).length());
            List<Position> positions = new ArrayList<>();
            int end = 0;
            for (Matcher record = format.record.matcher(records); record.find(); end = record.end()) {
                positions.add(new Position(Integer.parseInt(record.group(1)), Integer.parseInt(record.group(2))));
            }
            assertThat(records.substring(end))
                    .as("the text behind the last whole record")
                    .isEmpty();
            return positions;
        }

        private void change() {
            int partition = random.nextInt(ends.size());
            switch (random.nextInt(10)) {
                case 0 -> {
                    command("delete", "--yes");
                    isOtherTopic = Files.exists(export.cursor());
                    create();
                }
                case 1, 2 -> {
                    command("configure", "--yes", "--partitions=" + (ends.size() + 1));
                    fillNewPartition();
                }
                case 3, 4, 5, 6 -> trim(partition);
                default -> write(partition);
            }
        }

        private void create() {
            int partitions = 1 + random.nextInt(3);
            command("create", "--partitions=" + partitions, "retention.ms=-1");
            starts.clear();
            ends.clear();
            excused.clear();
            IntStream.range(0, partitions).forEach(_ -> fillNewPartition());
        }

        private void fillNewPartition() {
            starts.add(0);
            ends.add(0);
            write(ends.size() - 1);
        }

        private void write(int partition) {
            int from = ends.get(partition);
            ends.set(partition, from + 1 + random.nextInt(300));
            CLIENT.topic(export.topic())
                    .writeAll(positions(partition, from, ends.get(partition))
                            .map(position -> NewRecord.of(partition + "\n" + position.offset() + ".")
                                    .partition(partition)));
        }

        private void trim(int partition) {
            int start = random.nextInt(starts.get(partition), ends.get(partition) + 1);
            command("trim", "--yes", "--partition=" + partition, "--offset=" + start);
            starts.set(partition, start);
            if (!Files.exists(export.cursor())) {
                positions(partition, 0, start).forEach(excused::add);
            }
        }

        private void command(String verb, String... options) {
            CommandResult result = CommandResult.of(
                    "topics",
                    Stream.concat(Stream.of(verb, export.topic(), "--url=" + SERVER.url()), Stream.of(options))
                            .toArray(String[]::new));
            assertThat(result.status()).as(result.err()).isZero();
        }
    }

    private static Stream<Position> positions(int partition, int from, int end) {
        return IntStream.range(from, end).mapToObj(offset -> new Position(partition, offset));
    }
}
