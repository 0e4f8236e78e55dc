package io.tidemark;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.CodeStyleRules.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks all Java files of all modules with {@link CodeStyleRules}. */
class CodeStyleTest {
    private static final Path REPOSITORY = repository();

    @Test
    void javaFilesFollowTheStyleRules() throws IOException {
        Map<String, String> sources = sources();

        assertThat(CodeStyleRules.check(sources)).isEmpty();
        assertThat(packagesWithoutNullMarked(sources)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "vague-name | class TopicManager {}",
                "vague-name | class A { interface NestedUtils {} }",
                "mocks      | import static org.mockito.Mockito.mock; class A {}",
                "unfinished | /* TO%sDO */ class A {}",
                "unfinished | class A { @Dis%sabled void a() {} }",
            })
    void eachStyleRuleRejectsItsSampleCode(String rule, String source) {
        assertThat(violatedRules(source.replace("%s", ""))).containsExactly(rule);
    }

    @Test
    void vagueNameRuleAcceptsClassesNamedDatabaseOrMetadata() {
        assertThat(violatedRules("class Database { Metadata metadata; class Metadata {} }"))
                .isEmpty();
    }

    @Test
    void mainPackageWithoutNullMarkedIsRejected() {
        Map<String, String> sources = Map.of(
                "m/src/main/java/a/package-info.java", "@NullMarked package a;",
                "m/src/main/java/a/A.java", "",
                "m/src/main/java/b/B.java", "",
                "m/src/test/java/c/CTest.java", "");

        assertThat(packagesWithoutNullMarked(sources)).containsExactly("m/src/main/java/b");
    }

    private static List<String> packagesWithoutNullMarked(Map<String, String> sources) {
        return sources.keySet().stream()
                .filter(path -> path.contains("/src/main/java/"))
                .map(path -> path.substring(0, path.lastIndexOf('/')))
                .distinct()
                .filter(directory -> !sources.getOrDefault(directory + "/package-info.java", "")
                        .contains("@NullMarked"))
                .toList();
    }

    private static List<String> violatedRules(String source) {
        return CodeStyleRules.check(Map.of("A.java", source)).stream()
                .map(Violation::rule)
                .toList();
    }

    private static Map<String, String> sources() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Path module : modules()) {
            try (Stream<Path> files = Files.walk(module.resolve("src"))) {
                for (Path file :
                        (Iterable<Path>) files.filter(path -> path.toString().endsWith(".java"))::iterator) {
                    String path = REPOSITORY.relativize(file).toString().replace('\\', '/');
                    sources.put(path, Files.readString(file));
                }
            }
        }
        return sources;
    }

    private static List<Path> modules() throws IOException {
        try (Stream<Path> folders = Files.list(REPOSITORY)) {
            return folders.filter(folder -> Files.isDirectory(folder.resolve("src")))
                    .toList();
        }
    }

    private static Path repository() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("mvnw")) ? here : here.resolve("..").normalize();
    }
}
