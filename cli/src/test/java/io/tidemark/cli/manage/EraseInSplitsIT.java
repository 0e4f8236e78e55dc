package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.TestDependencies;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.client.NewRecord;
import io.tidemark.client.Tidemark;
import io.tidemark.client.Topic;
import io.tidemark.server.http.ServerApiHost;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.testing.TidemarkServer;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the searches of {@code erase} when they need many pages. A proxy makes each page and each split tiny. */
final class EraseInSplitsIT {
    private static final List<String> KEYS = List.of("42", "42.0", "\"42\"", "43");

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private final String topic = "t" + UUID.randomUUID();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    @AutoClose
    private final UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD);

    /** Each partition gets four records of each key. */
    EraseInSplitsIT() throws IOException {
        proxy.rewrite(EraseInSplitsIT::tiny);
        failIf(0, _ -> false);
        direct("topics", "create", topic, "-p", "3", "cleanup.policy=compact,delete");
        try (Tidemark client = Tidemark.builder().url(SERVER.url().toString()).connect()) {
            Topic records = client.topic(topic);
            IntStream.range(0, 48)
                    .forEach(i ->
                            records.write(NewRecord.of("v").key(KEYS.get(i % 4)).partition(i % 3)));
        }
    }

    private static String tiny(String text) {
        return text.replaceAll("\"limit\":\\d{2,}", "\"limit\":3").replaceAll("(split_bytes\":)\\d+", "$1400");
    }

    @Test
    void eachSearchUsesSplitsAndFindsWhatOnePageDoes() {
        CommandResult result = erase();

        assertThat(result).isEqualTo(expected());
        assertThat(result.out()).isEqualTo("""
                {"partition_id":0,"records":4}
                {"partition_id":1,"records":4}
                {"partition_id":2,"records":4}
                """);
        assertThat(result.err())
                .contains("12 records. If it is the same person, run: tidemark erase " + topic + " --key=42.0");
        for (String search : List.of("\"key\"", "\"filters\"", "\"exact_key\"")) {
            assertThat(requests)
                    .filteredOn(request -> request.contains(search) && request.contains("max_bytes"))
                    .hasSizeGreaterThan(3);
        }
        assertThat(requests)
                .as("the text, its decimal places, five binary forms, and the exact key")
                .filteredOn(request -> request.contains("records:read") && !request.contains("page_token"))
                .hasSize(8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void numberInATopicWithAKeyIndexIsLookedUpAndNotScanned(boolean hasManyPages) {
        direct("topics", "configure", topic, "tidemark.key.index=true");
        proxy.rewrite(text -> hasManyPages ? tiny(text) : text);

        assertThat(erase().err()).contains("--key=42.0");
        assertThat(requests).isNotEmpty().noneMatch(request -> request.contains("filters"));
    }

    @Exhaustive
    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void temporaryErrorsOfSplitsChangeNothing(int status) {
        AtomicInteger sent = new AtomicInteger();
        failIf(status, request -> request.contains("page_token") && sent.getAndIncrement() % 9 == 0);

        assertThat(erase()).isEqualTo(expected());
    }

    @Test
    @Exhaustive
    void refusedSplitFailsAndWritesNothing() {
        AtomicInteger splits = new AtomicInteger();
        failIf(403, request -> request.contains("max_bytes") && splits.incrementAndGet() == 5);

        CommandResult result = erase("--yes");

        assertThat(result.err())
                .contains("The search is incomplete, so nothing was erased from " + topic, "status 403");
        assertThat(result.status()).isOne();
        assertThat(direct("read", topic).out()).hasLineCount(48);
    }

    @Test
    @Exhaustive
    void recordsThatAreDeletedAfterThePlanFailTheSearch() {
        AtomicInteger splits = new AtomicInteger();
        proxy.rewrite(text -> {
            if (text.contains("max_bytes") && splits.getAndIncrement() == 0) {
                direct("topics", "trim", topic, "--yes", "--partition=2", "--offset=9");
            }
            return tiny(text);
        });

        CommandResult result = erase("--yes");

        assertThat(result.err()).contains("The search is incomplete", "deleted during the search");
        assertThat(result.status()).isOne();
        assertThat(direct("read", topic).out()).hasLineCount(48 - 9);
    }

    @Test
    @Exhaustive
    void terminalShowsTheProgressOfSlowSearches() {
        AtomicInteger splits = new AtomicInteger();
        // The pause after status 429 is as long as the line waits before it first appears.
        failIf(429, request -> request.contains("max_bytes") && splits.incrementAndGet() == 2);
        System.setProperty("tidemark.terminal", "err");
        try {
            assertThat(erase().err())
                    .containsPattern("search \\d of " + topic + ": \\d+ records, \\S+ of about \\S+ MB");
        } finally {
            System.clearProperty("tidemark.terminal");
        }
    }

    @Test
    @Exhaustive
    void damagedBatchInASplitFailsAndWritesNothing() throws IOException {
        TestEnvironment log = new TestEnvironment(1);
        log.passes(Duration.between(log.now(), Instant.now()));
        try (ServerApiHost host = new ServerApiHost()) {
            host.start(TestDependencies.of(log.process(), "test", log.clock()));
            log.create(topic, 2, Map.of("cleanup.policy", "compact"));
            String url = host.url().toString();
            IntStream.range(0, 10)
                    .forEach(i ->
                            CommandResult.of("write", topic, "v".repeat(5_000), "-k42", "-p" + i % 2, "--url=" + url));
            log.damageBatch(new TopicPartition(new TopicName(topic), 1), 3);
            try (UnreliableProxy small = new UnreliableProxy(url, _ -> Fate.FORWARD)) {
                small.rewrite(EraseInSplitsIT::tiny);
                small.refuse(0, request -> !requests.add(request));

                CommandResult result = eraseAt(small.url(), "42", "--yes");

                assertThat(result.err()).contains("The search is incomplete", "Partition 1 cannot be read at offset 3");
                assertThat(result.status()).isOne();
                assertThat(requests)
                        .anyMatch(request -> request.contains("max_bytes"))
                        .noneMatch(request -> request.contains("/records "));
            }
        }
    }

    private void failIf(int status, Predicate<String> test) {
        proxy.refuse(status, request -> requests.add(request) && test.test(request));
    }

    private CommandResult erase(String... options) {
        return eraseAt(proxy.url(), "42", options);
    }

    /** Without {@code --yes}, the command shows what it has found, gets no answer, and writes nothing. */
    private CommandResult eraseAt(String url, String key, String... options) {
        String[] words = Stream.concat(Stream.of(topic, "--key=" + key, "--url=" + url), Stream.of(options))
                .toArray(String[]::new);
        return CommandResult.withInput(new byte[0], () -> CommandResult.of("erase", words));
    }

    private CommandResult expected() {
        String url = SERVER.url().toString();
        CommandResult result = eraseAt(url, "42");
        return new CommandResult(result.status(), result.out(), result.err().replace(url, proxy.url()));
    }

    private static CommandResult direct(String command, String... words) {
        CommandResult result = CommandResult.of(
                command,
                Stream.concat(Stream.of(words), Stream.of("--url=" + SERVER.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result;
    }
}
