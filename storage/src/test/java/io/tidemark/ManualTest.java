package io.tidemark;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the manual names files that exist, and the version that is built. */
final class ManualTest {
    private static final Path DOCS = RepositoryFiles.ROOT.resolve("docs");
    private static final Path ARCHITECTURE = DOCS.resolve("internals/architecture.md");

    @Test
    void eachFileOfTheReadingOrderExists() throws IOException {
        List<String> files = find("]\\(([^)]+\\.java)\\)", ARCHITECTURE);

        assertThat(files)
                .hasSizeGreaterThan(30)
                .doesNotHaveDuplicates()
                .allSatisfy(file -> assertThat(ARCHITECTURE.resolveSibling(file))
                        .as("a file of the reading order in docs/internals/architecture.md")
                        .isRegularFile());
    }

    @ParameterizedTest
    @CsvSource({
        "java.md, (?:test-|<version>)(\\d+\\.\\d+\\.\\d+)",
        "upgrading.md, tidemark-(?:functions-)?(\\d+\\.\\d+\\.\\d+)",
        "openapi.yaml, (?m)^  version: (.*)",
        "clients.md, tidemark-(?:client-)?(\\d+\\.\\d+\\.\\d+)",
        "../clients/java/README.md, (?:client-|<version>)(\\d+\\.\\d+\\.\\d+)",
        "../clients/python/README.md, tidemark-(\\d+\\.\\d+\\.\\d+)",
        "../clients/python/pyproject.toml, (?m)^version = .(.*).",
        "../clients/typescript/README.md, tidemark-(\\d+\\.\\d+\\.\\d+)",
        "../clients/typescript/package.json, version.: .([\\d.]+)"
    })
    void pageHasTheVersionOfThePom(String page, String pattern) throws IOException {
        List<String> version = find("<revision>(.*)</revision>", RepositoryFiles.ROOT.resolve("pom.xml"));

        assertThat(find(pattern, DOCS.resolve(page)))
                .as("the version in docs/%s", page)
                .isNotEmpty()
                .allMatch(version.get(0)::equals);
    }

    @Test
    void guideIsInTheIndexAndNamesNoEarlierRelease() throws IOException {
        List<String> releases = find("(?m)^(\\d\\S*) ", RepositoryFiles.ROOT.resolve(".ci/releases.txt"));
        String index = Files.readString(DOCS.resolve("README.md"));
        List<Path> guides;
        try (Stream<Path> files = Files.list(DOCS)) {
            guides = files.filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !file.endsWith("README.md"))
                    .toList();
        }

        assertThat(guides).hasSizeGreaterThan(30).allSatisfy(guide -> {
            assertThat(index).contains("](" + guide.getFileName() + ")");
            if (!guide.endsWith("upgrading.md")) {
                assertThat(find("(?<![\\d.])(\\d+\\.\\d+\\.\\d+)", guide)).doesNotContainAnyElementsOf(releases);
            }
        });
    }

    /** The tests of deployments run the commands of the guide. */
    @Test
    void readmeDeploysToLocalStackAsItsGuideDoes() throws IOException {
        String commands = "(?s)```sh\n(docker compose [^\n]* up .*?)```";
        String guide = find(commands, RepositoryFiles.ROOT.resolve("localstack/README.md"))
                .get(0);

        assertThat(find(commands, RepositoryFiles.ROOT.resolve("README.md")))
                .containsExactly(guide.replaceAll(" +#.*", ""));
    }

    private static List<String> find(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
