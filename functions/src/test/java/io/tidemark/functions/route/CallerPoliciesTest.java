package io.tidemark.functions.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks which routes the IAM resources in the manual and the examples allow. As in IAM, a star matches any text. */
class CallerPoliciesTest {
    private static final Path ROOT = Path.of("..");
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Set<String> WRITE =
            Set.of("getTopic", "produceRecords", "produceRecordsBatch", "produceValue", "produceBatch");
    private static final Set<String> READ = Set.of(
            "getTopic",
            "listPartitions",
            "listRecords",
            "readRecords",
            "getHistogram",
            "getPartitionOffset",
            "fetchRecords");

    /** Finds the method and the path in an ARN. */
    private static final Pattern RESOURCE =
            Pattern.compile("(?:execution_arn[})]|:execute-api:[^/\\s]+/[^/\\s]+)/((?:[A-Z]+|\\*)[^\"`\\s]*)");

    /** Finds a pattern in a sentence, such as `POST …/records*`. */
    private static final Pattern IN_SENTENCE = Pattern.compile("`([A-Z]+) …(/[^`\\s]*\\*[^`\\s]*)`");

    @Test
    void policiesOfTheManualAllowExactlyWritingAndReading() throws IOException {
        Map<String, Set<String>> allowed = new TreeMap<>();
        for (MatchResult block : Pattern.compile("(?s)```json\n([^`]*execute-api:Invoke[^`]*)```")
                .matcher(Files.readString(ROOT.resolve("docs/operations.md")))
                .results()
                .toList()) {
            JsonNode statement = JSON.readTree(block.group(1)).at("/Statement/0");
            allowed.put(
                    statement.path("Sid").asText(),
                    allowedBy(statement.path("Resource").toString()));
        }

        assertThat(allowed).isEqualTo(Map.of("Write", WRITE, "Read", READ));
    }

    @Test
    void eachPatternOfTheManualAndTheExamplesAllowsOnlyWhatItsTextSays() throws IOException {
        Map<String, Set<String>> allowed = new TreeMap<>();
        for (Path file : manualAndExamples()) {
            allowed.put(ROOT.relativize(file).toString().replace('\\', '/'), allowedBy(Files.readString(file)));
        }
        allowed.values().removeIf(Set::isEmpty);

        Set<String> both = Stream.concat(WRITE.stream(), READ.stream()).collect(Collectors.toSet());
        assertThat(allowed)
                .isEqualTo(Map.of(
                        "docs/erasing.md",
                                Set.of(
                                        "listTopicConfigs",
                                        "getPartition",
                                        "getPartitionOffset",
                                        "fetchRecords",
                                        "eraseKey"),
                        "docs/operations.md", both,
                        "docs/queues.md", Set.of("receiveDeliveries", "acknowledgeDeliveries"),
                        "docs/sources.md", Set.of("produceValue"),
                        "infra/modules/tidemark/examples/complete/application.tf", both,
                        "localstack/README.md", Set.of("produceValue")));
    }

    @Test
    void starsOfWhichTheManualWarnsAllowMore() throws IOException {
        assertThat(allowedBy("`POST …/records*`")).contains("deleteRecords").doesNotContain("eraseKey");
        assertThat(allowedBy("execution_arn}/*/v3/clusters/c/topics/orders*"))
                .contains("deleteTopic", "deleteTopic of another topic");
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

    /** Returns the operations that the patterns in a text allow. Each pattern must match a route. */
    private static Set<String> allowedBy(String text) throws IOException {
        String plain = text.replace("${local.topic_arn_path}", "/v3/clusters/c/topics/orders")
                .replaceAll("(?<=\")(?=(?:[A-Z]+|\\*)/v3/)", "execution_arn}/");
        List<String> patterns = Stream.concat(
                        RESOURCE.matcher(plain).results().map(match -> match.group(1)),
                        IN_SENTENCE
                                .matcher(plain)
                                .results()
                                .map(match -> match.group(1) + "/v3/clusters/c/topics/orders" + match.group(2)))
                .toList();
        Set<String> operations = new TreeSet<>();
        for (String pattern : patterns) {
            List<String> matched = matches(pattern);
            assertThat(matched).as("the routes of %s", pattern).isNotEmpty();
            operations.addAll(matched);
        }
        return operations;
    }

    private static List<String> matches(String pattern) throws IOException {
        String withOwnNames = pattern.replaceFirst("/clusters/[^/*]+", "/clusters/cluster_id")
                .replaceFirst("/topics/[^/*]+", "/topics/topic_name")
                .replaceFirst("/queues/[^/*]+", "/queues/group_id");
        String regex =
                Arrays.stream(withOwnNames.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
        List<String> operations = new ArrayList<>();
        for (JsonNode route :
                JSON.readTree(ROOT.resolve("infra/modules/tidemark/routes.json").toFile())) {
            String request =
                    route.path("method").asText() + route.path("path").asText().replaceAll("[{}]", "");
            if (request.matches(regex)) {
                operations.add(route.path("operation").asText());
            }
            if (request.contains("topic_name")
                    && request.replace("topic_name", "topic_name2").matches(regex)) {
                operations.add(route.path("operation").asText() + " of another topic");
            }
        }
        return operations;
    }
}
