package io.tidemark.functions.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.api.route.RouteTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks which requests the IAM policies of the manual allow. The module tidemark-access has generated them, and
 * infra/check.sh fails if they are not current. As in IAM, a star matches any text.
 */
class CallerPoliciesTest {
    private static final Path ROOT = Path.of("..");
    private static final String REFERENCE = "docs/reference/permissions.md";

    /** Names that are the allowed ones, begin or end like them, or look like another part of a path. */
    private static final Map<String, List<String>> NAMES = Map.of(
            "cluster_id", List.of("tidemark", "tidemark2"),
            "topic_name",
                    List.of(
                            "orders",
                            "orders2",
                            "my-orders",
                            "orders.dead",
                            "orders.billing.dead",
                            "jobs",
                            "jobs2",
                            "dlq.packers",
                            "tidemark-loads"),
            "group_id", List.of("packers", "packers2", "orders", "records", "a.dead"),
            "subscription_name", List.of("records", "a.dead", "billing", "billing-replay"),
            "partition_id", List.of("0", "12"),
            "name", List.of("tidemark.key.index", "retention.ms"),
            "subject", List.of("orders", "v3/clusters/tidemark/topics/orders/records"));

    private static final List<Request> REQUESTS = RouteTable.ON_LAMBDA.stream()
            .flatMap(route -> withEachName(new Request(
                    route.operationId(), route.method() + route.path().text())))
            .toList();

    private static final Set<String> WRITE = on(
            "orders",
            "getTopic",
            "listTopicConfigs",
            "getTopicConfig",
            "produceRecords",
            "produceRecordsBatch",
            "produceValue",
            "produceOtlpLogs",
            "produceBatch");
    private static final Set<String> READ = on(
            "orders",
            "getTopic",
            "listTopicConfigs",
            "getTopicConfig",
            "listPartitions",
            "getPartition",
            "listRecords",
            "readRecords",
            "getHistogram",
            "getPartitionOffset",
            "listTopicOffsets",
            "fetchRecords");

    /** Finds the method and the path in an ARN. */
    private static final Pattern RESOURCE =
            Pattern.compile("(?:execution_arn[})]|:execute-api:[^/\\s]+/[^/\\s]+)/((?:[A-Z]+|\\*)[^\"`\\s]*)");

    /** @param meaning the operation, and then the topic and the group that it acts on */
    private record Request(String meaning, String methodAndPath) {}

    @Test
    void manualHasOnePolicyForEachJob() throws IOException {
        assertThat(policies()).containsOnlyKeys("Write", "Read", "Work", "Erase", "Load", "Replay");
    }

    @Test
    void writeAndReadAllowNoDeletionNoChangeOfConfigsAndNoOtherTopic() throws IOException {
        assertThat(allowedBy("Write")).isEqualTo(WRITE);
        assertThat(allowedBy("Read")).isEqualTo(READ);
    }

    @Test
    void workAllowsOnlyTheDeliveriesOfOneQueue() throws IOException {
        assertThat(allowedBy("Work"))
                .isEqualTo(on("jobs packers", "getQueue", "receiveDeliveries", "acknowledgeDeliveries"));
    }

    @Test
    void replayNeitherMovesNorChangesItsSubscription() throws IOException {
        assertThat(allowedBy("Replay"))
                .isEqualTo(on("orders", "getHistogram", "replaySubscription", "getSubscription"));
    }

    @Test
    void eraseAlsoReadsAndErasesDeadLettersButWritesNoRecord() throws IOException {
        Set<String> expected = new TreeSet<>(READ);
        expected.addAll(on("orders", "eraseKey", "listCopies", "listSubscriptions"));
        for (String deadLetters : List.of("dlq.packers", "orders.billing.dead")) {
            expected.addAll(
                    on(deadLetters, "readRecords", "getPartition", "getPartitionOffset", "fetchRecords", "eraseKey"));
        }

        assertThat(allowedBy("Erase")).isEqualTo(expected);
    }

    @Test
    void loadAlsoAllowsItsNotesAndReadingSchemas() throws IOException {
        Set<String> expected = new TreeSet<>(READ);
        expected.addAll(WRITE);
        expected.addAll(on("tidemark-loads", "getPartition", "listRecords", "fetchRecords", "produceBatch"));
        expected.addAll(List.of("getSubjectVersion", "getSubjectVersionText", "listReferrers"));
        expected.addAll(List.of("getSchema", "getSchemaText", "listSubjectsOfSchema", "listVersionsOfSchema"));

        assertThat(allowedBy("Load")).isEqualTo(expected);
    }

    @Test
    void otherPagesAndExamplesHaveNoPolicyThatIsCopiedByHand() throws IOException {
        Map<String, List<String>> routes = new TreeMap<>();
        for (Path file : manualAndExamples()) {
            routes.put(
                    ROOT.relativize(file).toString().replace('\\', '/'),
                    patternsIn(Files.readString(file))
                            .map(pattern -> pattern.replaceFirst("/v3/clusters/[^/]+", ""))
                            .toList());
        }
        routes.values().removeIf(List::isEmpty);
        routes.remove(REFERENCE);

        // These two are targets of EventBridge.
        List<String> target = List.of("POST/topics/alerts/values");
        assertThat(routes).isEqualTo(Map.of("docs/sources.md", target, "localstack/README.md", target));
    }

    @Test
    void starsOfWhichTheManualWarnsAllowMore() {
        assertThat(matches("POST/v3/clusters/tidemark/topics/orders/records*"))
                .contains("deleteRecords orders")
                .doesNotContain("eraseKey orders");
        assertThat(matches("*/v3/clusters/tidemark/topics/orders*"))
                .contains("deleteTopic orders", "deleteTopic orders2");
    }

    private static Set<String> on(String target, String... operations) {
        return Stream.of(operations).map(operation -> operation + " " + target).collect(Collectors.toSet());
    }

    private static Stream<Request> withEachName(Request request) {
        Matcher variable = Pattern.compile("\\{(\\w+)}").matcher(request.methodAndPath());
        if (!variable.find()) {
            return Stream.of(request);
        }
        String kind = variable.group(1);
        return NAMES.getOrDefault(kind, List.of("1")).stream().flatMap(name -> {
            boolean isTarget = kind.equals("topic_name") || kind.equals("group_id") || name.equals("tidemark2");
            return withEachName(new Request(
                    request.meaning() + (isTarget ? " " + name : ""),
                    request.methodAndPath().replace("{" + kind + "}", name)));
        });
    }

    /** Returns the resources of each policy by its Sid. */
    private static Map<String, String> policies() throws IOException {
        Map<String, String> policies = new TreeMap<>();
        for (MatchResult block : Pattern.compile("```json\n([^`]*)```")
                .matcher(Files.readString(ROOT.resolve(REFERENCE)))
                .results()
                .toList()) {
            for (JsonNode statement :
                    new ObjectMapper().readTree(block.group(1)).path("Statement")) {
                policies.merge(
                        statement.path("Sid").asText(),
                        statement.path("Resource").toString(),
                        String::concat);
            }
        }
        return policies;
    }

    private static Set<String> allowedBy(String sid) throws IOException {
        Set<String> allowed = new TreeSet<>();
        patternsIn(policies().getOrDefault(sid, "")).forEach(pattern -> {
            List<String> matched = matches(pattern);
            assertThat(matched).as("the routes of %s", pattern).isNotEmpty();
            allowed.addAll(matched);
        });
        return allowed;
    }

    private static Stream<String> patternsIn(String text) {
        return RESOURCE.matcher(text).results().map(match -> match.group(1));
    }

    private static List<String> matches(String pattern) {
        Predicate<String> matches = Pattern.compile(Arrays.stream(pattern.split("\\*", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*")))
                .asMatchPredicate();
        return REQUESTS.stream()
                .filter(request -> matches.test(request.methodAndPath()))
                .map(Request::meaning)
                .toList();
    }

    private static List<Path> manualAndExamples() throws IOException {
        List<Path> files = new ArrayList<>(
                Stream.of("README.md", "SECURITY.md", "localstack/README.md", "infra/modules/tidemark/README.md")
                        .map(ROOT::resolve)
                        .toList());
        for (String folder : List.of("docs", "infra/modules/tidemark/examples")) {
            try (Stream<Path> all = Files.walk(ROOT.resolve(folder))) {
                all.filter(file -> file.toString().matches(".*\\.(md|tf)")).forEach(files::add);
            }
        }
        return files;
    }
}
