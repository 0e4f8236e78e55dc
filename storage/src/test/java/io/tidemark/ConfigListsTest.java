package io.tidemark;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.topic.ConfigType;
import io.tidemark.topic.TopicConfigKey;
import io.tidemark.topic.TopicConfigKey.Effect;
import io.tidemark.topic.TopicConfigKeys;
import io.tidemark.topic.TopicDefaults;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the lists of configs in the manual and in the web page with the definitions. */
final class ConfigListsTest {
    private static final String MANUAL = "docs/reference/configs.md";
    private static final String PAGE = "server/src/main/resources/ui/settings.js";
    private static final String GROUPS = "\n## Group configs\n";

    @Test
    void manualHasEachTopicConfigWithItsDefaultAndDescription() throws IOException {
        Map<String, List<String>> rows = rows(read(MANUAL).split(GROUPS, 2)[0]);

        assertThat(rows.keySet()).as(MANUAL).containsExactlyElementsOf(names(TopicConfigKeys.all().stream()));
        for (TopicConfigKey key : TopicConfigKeys.all()) {
            List<String> row = Objects.requireNonNull(rows.get(key.name()));
            assertThat(row.get(0))
                    .as(key.name())
                    .isEqualTo(
                            TopicDefaults.STANDARD.differencesFromKafka().getOrDefault(key.name(), key.defaultValue()));
            assertThat(row.get(1)).as(key.name()).startsWith(key.description().orElse(""));
        }
    }

    @Test
    void manualNamesTheTopicConfigsWithoutEffect() throws IOException {
        assertThat(rows(section("Configs without effect")).keySet()).containsExactlyElementsOf(with(Effect.NONE));
    }

    @Test
    void manualNamesTheTopicConfigsThatDeleteData() throws IOException {
        assertThat(find("`([a-z]+\\.[a-z.]+)`", section("Configs that delete data")))
                .as("%s; CONTRIBUTING.md names the other places that must know such a config", MANUAL)
                .containsExactlyInAnyOrderElementsOf(names(TopicConfigKeys.all().stream()
                        .filter(key -> key.effect() != Effect.NONE && key.effect() != Effect.DELETES_NOTHING)));
    }

    @Test
    void manualHasEachGroupConfigWithItsDefaultAndRange() throws IOException {
        Map<String, List<String>> rows = new TreeMap<>();
        rows(section("Group configs"))
                .forEach((name, row) -> Stream.of("consumer.", "streams.", "share.")
                        .forEach(protocol -> rows.put(name.replace("X.", protocol), row)));

        assertThat(rows.keySet())
                .as(MANUAL)
                .containsExactlyInAnyOrderElementsOf(Stream.of(GroupConfigKey.values())
                        .map(GroupConfigKey::configName)
                        .toList());
        for (GroupConfigKey key : GroupConfigKey.values()) {
            List<String> row = Objects.requireNonNull(rows.get(key.configName()));
            assertThat(row.get(0))
                    .as(key.configName())
                    .isEqualTo(key.defaultValue().isEmpty() ? "none" : key.defaultValue());
            if (key.type() instanceof ConfigType.WholeNumber range) {
                assertThat(row.get(1).split(",", 2)[0])
                        .as(key.configName())
                        .isEqualTo(range.min() + (range.max() < Integer.MAX_VALUE ? " to " + range.max() : " or more"));
            }
        }
    }

    /** The API lists these only if they are set, so the page must ask for them. Those of a table have their own tab. */
    @Test
    void settingsOfThePageNameEachConfigThatKafkaLacks() throws IOException {
        assertThat(find("'(tidemark\\.[a-z.]+)'", read(PAGE)))
                .as(PAGE)
                .hasSameElementsAs(names(TopicConfigKeys.all().stream()
                        .filter(key -> !key.isKnownToKafka() && !key.name().startsWith("tidemark.table."))));
    }

    private static List<String> with(Effect effect) {
        return names(TopicConfigKeys.all().stream().filter(key -> key.effect() == effect));
    }

    private static List<String> names(Stream<TopicConfigKey> keys) {
        return keys.map(TopicConfigKey::name).toList();
    }

    /** Returns the further cells of each row that begins with a name, without links and backticks. */
    private static Map<String, List<String>> rows(String text) {
        Map<String, List<String>> rows = new TreeMap<>();
        for (String row : find("(?m)^\\| (`\\w[\\w.]+` \\|.*)", text)) {
            List<String> cells = Stream.of(
                            row.replaceAll("[`\\[]|]\\(.*?\\)", "").split("\\|"))
                    .map(String::strip)
                    .toList();
            assertThat(rows.put(cells.get(0), cells.subList(1, cells.size())))
                    .as("an earlier row for %s", cells.get(0))
                    .isNull();
        }
        return rows;
    }

    private static String section(String heading) throws IOException {
        return read(MANUAL).split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String read(String file) throws IOException {
        return Files.readString(RepositoryFiles.ROOT.resolve(file));
    }
}
