package io.tidemark.functions.shipped;

import static io.tidemark.functions.shipped.SampleDeployment.JSON;
import static io.tidemark.functions.shipped.SampleDeployment.RARE_CITY;
import static io.tidemark.functions.shipped.SampleDeployment.TOPICS;
import static io.tidemark.functions.shipped.SampleDeployment.call;
import static io.tidemark.functions.shipped.TestGatewayEvent.get;
import static io.tidemark.functions.shipped.TestGatewayEvent.post;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.BinaryRangePage;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.suite.BinaryRangePages;
import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.topic.Topic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Measures packages of the functions in turns, as Lambda runs them. {@code benchmarks/functions.sh} starts it. */
public final class FunctionBenchmark {
    private static final int BATCH_RECORDS = 389;

    /** The values of so many batches are one MB. */
    private static final int BATCHES_OF_MB = 10;

    private static final int LARGE_MB = 16;

    /** The values of a split of the largest size, which has 64 MiB of stored bytes. */
    private static final int SPLIT_MB = 60;

    private static final int SMALL_SPLIT_MB = 8;
    private static final int READS = 3;
    private static final int SMALL_REQUESTS = 30;
    private static final String FILTER = "{\"filters\":[{\"value\":{\"city\":[\"" + RARE_CITY + "\"]}}]}";

    private static final String SEARCH = "{\"search\":\"" + RARE_CITY + "\"}";
    private static final String CASELESS = "{\"ignore_case\":true,\"search\":\"" + RARE_CITY + "\"}";
    private static final String NUMBERS = "{\"filters\":[{\"value\":{\"id\":[{\"numeric\":[\"<\",1]}]}}]}";

    /** The commands send this for {@code --where 'id<1'}. */
    private static final String COMPARED = NUMBERS.replace("numeric", "compare");

    private final SampleDeployment sample;
    private final FunctionCosts costs = new FunctionCosts();
    private final FunctionCosts pacedCosts = new FunctionCosts();
    private final Set<String> mergedTopics = new HashSet<>();
    private int topics;

    /** What one restored process does. */
    private record Part(String name, String handler, Consumer<Run> work) {}

    private FunctionBenchmark(SampleDeployment sample) {
        this.sample = sample;
    }

    /** @param arguments the build directory of this module, the rounds, a pattern for the parts, and the packages */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
        List<String> files = List.of(arguments).subList(3, arguments.length);
        List<DeploymentPackage> packages = new ArrayList<>();
        for (String file : files) {
            packages.add(DeploymentPackage.unpack(Path.of(arguments[0]), Path.of(file)));
        }
        List<Part> parts = parts().stream()
                .filter(part -> part.name().matches(arguments[2]))
                .toList();
        assertThat(parts)
                .as("PARTS among %s", parts().stream().map(Part::name).toList())
                .isNotEmpty();
        try (SampleDeployment sample = new SampleDeployment()) {
            FunctionBenchmark benchmark = new FunctionBenchmark(sample);
            for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
                for (Part part : parts) {
                    for (int turn = 0; turn < files.size(); turn++) {
                        int index = (round + turn) % files.size();
                        try (PackagedFunction function = sample.restore(packages.get(index), part.handler())) {
                            part.work().accept(benchmark.new Run(function, part.handler(), index));
                        }
                    }
                }
            }
            System.out.print(benchmark.costs.isEmpty() ? "" : benchmark.costs.table(files) + "\n");
            System.out.print(benchmark.pacedCosts.isEmpty() ? "" : benchmark.pacedCosts.pacedTable());
        }
    }

    private static List<Part> parts() {
        return List.of(
                new Part("write", "produce", Run::write),
                new Part("lookup", "lookup", Run::lookUp),
                new Part("key", "fetch", Run::readByKey),
                new Part("wake", "wake", Run::wake),
                new Part("deliver", "deliver", Run::deliver),
                new Part("read", "fetch", Run::read),
                new Part("search", "fetch", Run::search),
                new Part("codecs", "fetch", Run::searchEachCodec),
                new Part("maintenance", "maintenance", Run::maintain));
    }

    private Topic newTopic(int batches, int records) {
        return sample.fill("t" + topics++, batches, _ -> records);
    }

    /** Returns the path of a topic that is merged, and has a key index. */
    private String merged(int megabytes) {
        String name = "merged" + megabytes;
        if (mergedTopics.add(name)) {
            sample.fill(name, megabytes * BATCHES_OF_MB, _ -> BATCH_RECORDS);
            sample.configure(name, "tidemark.key.index", "true");
            assertThat(sample.maintain(name).done())
                    .containsKeys(MaintenanceStepName.MERGE, MaintenanceStepName.INDEX_KEYS);
        }
        return TOPICS + name;
    }

    /** Returns the path of a topic that is merged, and has no key index. */
    private String merged(int megabytes, String codec) {
        String name = codec + megabytes;
        if (mergedTopics.add(name)) {
            sample.fill(name, codec, megabytes * BATCHES_OF_MB, _ -> BATCH_RECORDS);
            assertThat(sample.maintain(name).done()).containsKey(MaintenanceStepName.MERGE);
        }
        return TOPICS + name;
    }

    /** The requests to one process. Each checks its answer, so that no package is fast by doing less. */
    private final class Run {
        private final PackagedFunction function;
        private final String handler;
        private final int packageIndex;

        Run(PackagedFunction function, String handler, int packageIndex) {
            this.function = function;
            this.handler = handler;
            this.packageIndex = packageIndex;
        }

        void write() {
            String path = TOPICS + newTopic(1, 1).name().value() + "/records";
            JsonNode event = post(path, "{\"value\":{\"type\":\"JSON\",\"data\":" + SampleDeployment.order(1) + "}}");
            firstAndLater("small write", () -> expect(event, "\"error_code\":200"));
            JsonNode large = post(path, event.path("body").asText().repeat(60));
            later("write of 16 KB", () -> expect(large, "\"error_code\":200"));
        }

        void lookUp() {
            JsonNode event = get(
                    merged(1) + "/partitions/0/offset?offset_type=timestamp&timestamp="
                            + (SampleDeployment.START_MS + 2_000),
                    JSON);
            firstAndLater("lookup", () -> expect(event, ":2000"));
        }

        void readByKey() {
            String topic = merged(LARGE_MB);
            firstAndLater("read by key", () -> readAll(topic, "{\"key\":\"order-20000\"}", JSON, 2));
            String fetch = topic + "/partitions/0/records?offset=2000";
            later("fetch of one record", () -> expect(get(fetch + "&limit=1", JSON), "order-1000"));
            later(
                    "fetch of 1 MiB",
                    () -> assertThat(call(function, get(fetch, "application/octet-stream"))
                                    .path("body")
                                    .asText())
                            .hasSizeGreaterThan(1 << 20));
        }

        void wake() {
            for (String row : List.of("first `wake`", "later `wake`")) {
                Topic topic = newTopic(1, 10);
                sample.subscribe(topic);
                measure(row, 1, () -> expect(SampleDeployment.changedHead(topic), "{\"started\":1}"));
            }
        }

        void deliver() {
            for (String row : List.of("first `deliver`", "later `deliver`")) {
                JsonNode event = sample.subscribe(newTopic(1, 10));
                measure(row, 1, () -> expect(event, "{\"records\":10}"));
            }
        }

        void read() {
            String small = merged(1);
            int all = LARGE_MB * BATCHES_OF_MB * BATCH_RECORDS;
            measure("first filtered search of 1 MB", 1, () -> readAll(small, FILTER, JSON, 1));
            readLarge("search", SEARCH, JSON, 1);
            readLarge("search in any letter case", CASELESS, JSON, 1);
            readLarge("filter with a rare value", FILTER, JSON, 1);
            readLarge("filter with a range of numbers", NUMBERS, JSON, 1);
            readLarge("range read, binary", "{}", "application/octet-stream", all);
            readLarge("range read, JSON", "{}", JSON, all);
        }

        void search() {
            String topic = merged(SPLIT_MB, "uncompressed");
            String small = merged(SMALL_SPLIT_MB, "uncompressed");
            function.keepToOneCore();
            paceSplit("search of a large split", topic, SPLIT_MB, SEARCH);
            paceSplit("search of a small split", small, SMALL_SPLIT_MB, SEARCH);
            pace("search from the first page", SPLIT_MB, () -> readAll(topic, SEARCH, JSON, 1));
            JsonNode histogram = get(topic + "/histogram?buckets=1&search=" + RARE_CITY, JSON);
            pace("searching histogram", SPLIT_MB, () -> expect(histogram, "\"at_least\":1,\"at_most\":1}"));
            paceSplit("search in any letter case", topic, SPLIT_MB, CASELESS);
            paceSplit("filter with a rare value", topic, SPLIT_MB, FILTER);
            paceSplit("filter with a range of numbers", topic, SPLIT_MB, NUMBERS);
            paceSplit("`compare` with a number", topic, SPLIT_MB, COMPARED);
        }

        void searchEachCodec() {
            List<String> codecs = List.of("lz4", "snappy", "zstd", "gzip");
            codecs.forEach(codec -> merged(LARGE_MB, codec));
            function.keepToOneCore();
            codecs.forEach(codec -> paceSplit("search with " + codec, merged(LARGE_MB, codec), LARGE_MB, SEARCH));
        }

        /** Another process reads the only match. To the function, the token of the rest is like a split. */
        private void paceSplit(String row, String topic, int megabytes, String query) {
            ObjectNode parameters = (ObjectNode) StrictJsonMapper.read(query);
            String first = sample.send(
                    "POST",
                    topic + "/records:read",
                    parameters.deepCopy().put("limit", 1).toString());
            parameters.set("page_token", StrictJsonMapper.read(first).required("next_page_token"));
            pace(row, megabytes, () -> readAll(topic, parameters.toString(), JSON, 0));
        }

        /** The first read waits for the emulator, and does not count. */
        private void pace(String row, int megabytes, Runnable read) {
            sample.runPaced(() -> {
                read.run();
                for (int i = 0; i < READS; i++) {
                    measure(pacedCosts, row + ", a MB", megabytes, read);
                }
            });
        }

        void maintain() {
            String topic =
                    newTopic(LARGE_MB * BATCHES_OF_MB, BATCH_RECORDS).name().value();
            runStep("merge", topic, "merge");
            sample.configure(topic, "tidemark.key.index", "true");
            runStep("key index", topic, "index-keys");
            sample.configure(topic, "cleanup.policy", "compact");
            runStep("compaction", topic, "compact");
            runStep(
                    "later merge",
                    newTopic(LARGE_MB * BATCHES_OF_MB, BATCH_RECORDS).name().value(),
                    "merge");
        }

        private void runStep(String row, String topic, String step) {
            JsonNode event =
                    StrictJsonMapper.read("{\"topics\":[\"%s\"],\"steps\":[\"seal\",\"%s\"]}".formatted(topic, step));
            measure(row + ", a MB", LARGE_MB, () -> {
                JsonNode report = call(function, event);
                assertThat(report.path("done").path(step).asInt())
                        .as("%s", report)
                        .isPositive();
            });
        }

        private void firstAndLater(String row, Runnable request) {
            measure("first " + row, 1, request);
            later(row, request);
        }

        private void later(String row, Runnable request) {
            measure(
                    "later " + row,
                    SMALL_REQUESTS,
                    () -> IntStream.range(0, SMALL_REQUESTS).forEach(_ -> request.run()));
        }

        private void readLarge(String row, String query, String type, int records) {
            String topic = merged(LARGE_MB);
            for (int i = 0; i < READS; i++) {
                measure(row + ", a MB", LARGE_MB, () -> readAll(topic, query, type, records));
            }
        }

        private void expect(JsonNode event, String text) {
            JsonNode response = call(function, event);
            assertThat(response.path("body").asText(response.toString())).contains(text);
        }

        private void readAll(String topic, String query, String type, int expectedRecords) {
            ObjectNode parameters = (ObjectNode) StrictJsonMapper.read(query);
            int records = 0;
            do {
                ObjectNode event = post(topic + "/records:read", parameters.toString());
                event.withObjectProperty("headers").put("accept", type);
                String body = call(function, event).path("body").asText();
                if (!type.equals(JSON)) {
                    BinaryRangePage page = BinaryRangePages.decode(
                                    Bytes.wrap(Base64.getDecoder().decode(body)))
                            .orElseThrow();
                    records += page.records().size();
                    body = page.progress().utf8();
                }
                records += body.split("\"timestamp_type\"", -1).length - 1;
                Matcher token =
                        Pattern.compile("\"next_page_token\":\"([^\"]+)").matcher(body);
                parameters.put("page_token", token.find() ? token.group(1) : null);
            } while (parameters.hasNonNull("page_token"));
            assertThat(records).as(query).isEqualTo(expectedRecords);
        }

        private void measure(String row, int units, Runnable work) {
            measure(costs, row, units, work);
        }

        private void measure(FunctionCosts table, String row, int units, Runnable work) {
            try {
                int classes = function.loadedClasses().size();
                sample.takeTraffic();
                Map<Path, Long> before = function.cpuNanos();
                long startNanos = System.nanoTime();
                work.run();
                long elapsedNanos = System.nanoTime() - startNanos;
                long nanos = function.cpuNanos().entrySet().stream()
                        .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                        .sum();
                table.add(
                        row,
                        packageIndex,
                        FunctionCosts.Cost.of(
                                units,
                                nanos,
                                elapsedNanos,
                                function.loadedClasses().size() - classes,
                                sample.takeTraffic(),
                                SampleDeployment.memoryMb(handler)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
