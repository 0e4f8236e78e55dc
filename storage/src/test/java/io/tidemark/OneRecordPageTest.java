package io.tidemark;

import static io.tidemark.simulation.TestEnvironment.value;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchLocations;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Takes the steps of the first page for contributors, and compares each of its listings with the stores. */
final class OneRecordPageTest {
    private static final Path PAGE = RepositoryFiles.ROOT.resolve("docs/internals/one-record.md");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("EEE-HH:mm", Locale.ENGLISH).withZone(ZoneOffset.UTC);

    private final TestEnvironment env = new TestEnvironment(1);
    private final Topic topic = env.create("orders", 1, Map.of(TopicConfig.SEGMENT_COMPRESSION, "none"));
    private final TopicPartition partition = new TopicPartition(topic.name(), 0);
    private final Map<String, String> objectNames = new HashMap<>();
    private final List<String> listings = new ArrayList<>();

    @Test
    void listingsAreThoseOfARealRun() throws IOException {
        env.passes(Duration.between(env.now(), wednesday("09:30")));
        Stream.of("09:00", "09:20", "09:10").forEach(this::append);
        listStores();
        maintainFor(Duration.ofMinutes(30));
        listStores();
        assertThat(lookUp("09:05")).isEqualTo(1);
        maintainFor(Duration.ofHours(50));
        listStores();
        assertThat(lookUp("09:05")).isEqualTo(1);
        maintainFor(Duration.ofHours(180));
        listStores();

        assertThat(String.join("\n", find("(?s)```text\n(.*?)```"))).isEqualTo(String.join("\n", listings));
    }

    @Test
    void pageLinksToAtMostTenFiles() throws IOException {
        assertThat(find("]\\(([^)]+)\\)"))
                .hasSizeBetween(1, 10)
                .allSatisfy(file -> assertThat(PAGE.resolveSibling(file)).isRegularFile());
    }

    private static Instant wednesday(String time) {
        return Instant.parse("2026-03-04T" + time + ":00Z");
    }

    private void append(String time) {
        Optional<Bytes> value = Optional.of(Bytes.utf8("x".repeat(5_000)));
        List<NewRecord> records =
                List.of(new NewRecord(wednesday(time).toEpochMilli(), Optional.empty(), value, List.of()));
        Bytes batch = BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        value(TestEnvironment.produce(env.process(), partition, batch));
        env.passes(Duration.ofSeconds(1));
    }

    private void maintainFor(Duration time) {
        Duration step = time.dividedBy(30);
        for (int i = 0; i < 30; i++) {
            env.passes(step);
            assertThat(env.runDue(StoreInterceptor.NONE).failed()).isEmpty();
        }
    }

    /** Lists the calls of a process that knows the topic. */
    private long lookUp(String time) {
        List<String> calls = new ArrayList<>();
        TestProcess process = env.process(new StoreInterceptor() {
            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                calls.add(call.toString());
                return action.get();
            }
        });
        value(process.topics().find(topic.name(), List.of()));
        calls.clear();
        long offset = value(
                        TestEnvironment.list(process, partition, wednesday(time).toEpochMilli()))
                .offset()
                .orElseThrow();
        list(calls.stream());
        return offset;
    }

    private void listStores() {
        Stream<String> items = env.itemsOf(topic.partition(0)).stream()
                .map(entry -> "item   " + entry.key().sortKey() + "  " + describe(entry.key(), entry.item()));
        Stream<String> objects = env.objects().list("", "", 10).stream()
                .map(object -> "object " + object.key() + "  " + object.sizeBytes() + " bytes")
                .map(this::readable)
                .sorted();
        list(Stream.concat(items, objects));
    }

    private void list(Stream<String> lines) {
        listings.add(lines.map(line -> readable(line) + "\n").collect(joining()));
    }

    /** Shows numbers first. Each packed list gets a line of its own. */
    private String describe(ItemKey key, Item item) {
        if (key.equals(CompactionCursor.key(topic.partition(0)))) {
            return "searchEnd="
                    + SwapItem.decode(topic.partition(0), item).search().end() + " …";
        }
        List<String> numbers = new ArrayList<>();
        List<String> lists = new ArrayList<>();
        new TreeMap<>(item.attributes()).forEach((name, value) -> {
            if (value instanceof ItemValue.Number number) {
                numbers.add(name + "=" + number.value());
            } else if (!(value instanceof ItemValue.Dictionary map
                    && map.entries().isEmpty())) {
                lists.add("\n         " + name + "=" + unpack(key, item, name, value));
            }
        });
        return String.join(" ", numbers) + String.join("", lists);
    }

    private String unpack(ItemKey key, Item item, String name, ItemValue value) {
        if (value instanceof ItemValue.Sequence sequence) {
            return sequence.values().isEmpty()
                    ? "()"
                    : sequence.values().stream()
                            .map(each -> unpack(key, item, name, each))
                            .collect(joining(" "));
        }
        if (!(value instanceof ItemValue.Blob blob)) {
            return value.toString();
        }
        Stream<String> parts = switch (name) {
            case "object" -> Stream.of(new ObjectId(blob.value()).toString());
            case "blocks" ->
                LogSegment.decode(key, item).blocks().stream()
                        .map(block -> "(offset %d, byte %d, %d)"
                                .formatted(block.baseOffset(), block.position(), block.maxTimestampMs()));
            case "spans" ->
                ((BatchLocations.InSegment)
                                TimeIndexEntry.decode(key, item).locations().orElseThrow())
                        .spans().stream()
                                .map(span -> "(offset %d, byte %d, %d)"
                                        .formatted(span.baseOffset(), span.position(), span.maxTimestampMs()));
            default ->
                BatchReference.unpackAll(blob.value()).stream()
                        .map(reference -> "(%s, %d)"
                                .formatted(((BatchReference.InObject) reference).object(), reference.maxTimestampMs()));
        };
        return parts.collect(joining(" "));
    }

    /** Replaces random ids by letters, milliseconds by times, and drops the zeros that make keys sort. */
    private String readable(String line) {
        String plain = line.replace(topic.id().toString(), "TOPIC").replaceAll("data/\\w\\w/", "data/…/");
        plain = Pattern.compile("\\b[0-9a-z]{26}\\b")
                .matcher(plain)
                .replaceAll(id ->
                        objectNames.computeIfAbsent(id.group(), _ -> Character.toString('a' + objectNames.size())));
        return Pattern.compile("\\b0*(\\d+)\\b").matcher(plain).replaceAll(OneRecordPageTest::numberOrTime);
    }

    private static String numberOrTime(MatchResult number) {
        String digits = number.group(1);
        boolean isTime = digits.length() == 13;
        return isTime
                ? TIME.format(Instant.ofEpochMilli(Long.parseLong(digits)))
                : number.group().length() > 2 ? digits : number.group();
    }

    private static List<String> find(String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(PAGE))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
