package io.tidemark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rejects two kinds of expressions that hide an {@code if} statement, in all Java files of the repository. */
final class HiddenIfTest {
    @Test
    void noSourceHidesAnIf() throws IOException {
        Map<String, String> sources = RepositoryFiles.javaWithPrograms();

        assertThat(sources)
                .containsKeys(
                        "storage/src/test/java/io/tidemark/HiddenIfTest.java",
                        "clients/java/src/main/java/io/tidemark/client/Tidemark.java",
                        "clients/tests/Driver.java");
        assertThat(HiddenIfFinder.findIn(sources)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x = test ? y : x;",
                "x = test ? x : y;",
                "x = (test ? y : (x));",
                "x = test ? y : other ? x : z;",
                "this.x = test ? y : this.x;",
                "x[i] = test ? y : x[ i ];",
                "run(() -> x = test ? y : x);"
            })
    void conditionalThatAssignsAVariableToItselfIsFound(String statement) throws IOException {
        assertThat(findIn(statement)).containsExactly("Sample.java:3: " + HiddenIfFinder.SELF_ASSIGNMENT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "found.filter(value -> test);",
                "found.filter(_ -> test);",
                "found.filter((String value) -> { return test; });",
                "found.filter(value -> other.value);",
                "found.filter(_ -> test).map(value -> value);"
            })
    void filterThatIgnoresItsValueIsFound(String statement) throws IOException {
        assertThat(findIn(statement)).containsExactly("Sample.java:3: " + HiddenIfFinder.FILTER_IGNORES_VALUE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x = test ? y : z;",
                "x = x > 0 ? x - 1 : y;",
                "this.x = test ? y : x;",
                "found.filter(value -> test && value.isEmpty());",
                "found.filter(value -> others.anyMatch(value::equals));",
                "found.filter(String::isEmpty);",
                "found.map(_ -> y);",
                "print(\"x = test ? y : x\"); // found.filter(_ -> test)"
            })
    void otherConditionalsAndFiltersAreAccepted(String statement) throws IOException {
        assertThat(findIn(statement)).isEmpty();
    }

    @Test
    void sourceWithASyntaxErrorIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> findIn("x = ;")).withMessageContaining("Sample.java");
    }

    private static List<String> findIn(String statement) throws IOException {
        return HiddenIfFinder.findIn(Map.of("Sample.java", "class Sample {\nvoid run() {\n" + statement + "\n}\n}"));
    }
}
