package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that system-tests/kafka-cases.md and the comparisons with a broker refer to the same case numbers, such as D34. */
class KafkaCasesDocumentTest {
    private static final Path PAGE = Path.of("..", "system-tests", "kafka-cases.md");
    private static final Path TESTS = Path.of("../system-tests/src/test/java/io/tidemark/oracle");

    @Test
    void everyKafkaCaseNumberInATestTagIsDocumented() throws IOException {
        assertThat(casesInTests()).isNotEmpty().isSubsetOf(casesInPage("(?m)^\\| D(\\d\\d) "));
    }

    @Test
    void everyDocumentedKafkaCaseHasATestOrIsMarkedAsNotTested() throws IOException {
        assertThat(casesInPage("(?m)^\\| D(\\d\\d) (?!.*\\| not tested: )")).isSubsetOf(casesInTests());
    }

    private static Set<String> casesInPage(String row) throws IOException {
        return numbers(row, Files.readString(PAGE));
    }

    private static Set<String> casesInTests() throws IOException {
        Set<String> cases = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(TESTS, "*.java")) {
            for (Path file : files) {
                cases.addAll(numbers("@Tag\\(\"D(\\d\\d)\"\\)", Files.readString(file)));
            }
        }
        return cases;
    }

    private static Set<String> numbers(String pattern, String text) {
        Set<String> numbers = new TreeSet<>();
        Pattern.compile(pattern).matcher(text).results().forEach(match -> numbers.add(match.group(1)));
        return numbers;
    }
}
