package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests files with tabs. In the cases, a bar stands for a tab and a tilde for a line break. */
class TabRowsTest {
    private static final String ROW = "2024-03-09T08:15:00Z\t";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            "27"" wide"      ; 27" wide
            "a, b"           ; a, b
            "a|b"            ; a|b
            "one~two"        ; one~two
            "one~~two~three" ; one~~two~three
            ""               ; ``
            27" wide         ; 27" wide
            say "hi"         ; say "hi"
            "Hello" she said ; "Hello" she said
            """)
    void oneCellWithQuotesNeedsNoOptionAtAnyPlace(String written, String meant) throws IOException {
        for (String name : List.of("a.tsv", "a.txt", "-")) {
            for (int above : List.of(0, 300)) {
                for (String end : List.of("\n", "\r\n")) {
                    String text = "t\tv\n" + (ROW + "x\n").repeat(above) + ROW + expand(written) + "\n" + ROW + "y\n";

                    List<String> cells = cells(name, text.replace("\n", end));

                    assertThat(cells).hasSize(above + 2).endsWith(expand(meant), "y");
                }
            }
        }
    }

    @Test
    void exportWithAllTextsInQuotesLosesThem() throws IOException {
        assertThat(cells("a.tsv", "\"t\"\t\"v\"\n\"2024-03-09\"\t\"a\"\n")).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            "a"       ; 27" wide   ; 3
            27" wide  ; "a"        ; 3
            "a"       ; "a" or "b" ; 3
            "a" or b  ; "one~two"  ; 3
            "open     ; b          ; 2
            """)
    void mixIsRefusedAlsoWithSkipBad(String first, String second, int line) {
        String text = expand("t|v~" + ROW + first + "~" + ROW + second + "~");

        for (String option : List.of("--time=t", "--skip-bad")) {
            assertThatThrownBy(() -> cells("a.tsv", text, option))
                    .hasMessageStartingWith("line " + line + ": ")
                    .hasMessageContainingAll("--format tsv", "--format csv")
                    .hasMessageNotContaining("--skip-bad");
        }
    }

    @Test
    void formatTsvKeepsAllQuotes() throws IOException {
        assertThat(cells("a.tsv", "t\tv\n" + ROW + "\"a\"\n" + ROW + "\"b\n", "--format=tsv"))
                .containsExactly("\"a\"", "\"b");
    }

    @ParameterizedTest
    @CsvSource({"one~two, --time=t", "\"one~two\", --format=tsv"})
    void cellThatIsCutAtALineBreakGetsNoAdviceToSkipItsRest(String cell, String option) {
        String text = expand("t|v~" + ROW + "a~" + ROW + cell + "~");

        assertThatThrownBy(() -> cells("a.tsv", text, option))
                .hasMessageStartingWith("line 4: ")
                .hasMessageNotContaining("--skip-bad");
    }

    private static String expand(String text) {
        return text.replace('|', '\t').replace('~', '\n');
    }

    private List<String> cells(String name, String text, String... options) throws IOException {
        List<String> cells = new ArrayList<>();
        for (String row :
                new Samples(directory, ZoneOffset.UTC).load(name, text, options).values()) {
            cells.add(JsonMapper.builder().build().readTree(row).get("v").asText());
        }
        return cells;
    }
}
