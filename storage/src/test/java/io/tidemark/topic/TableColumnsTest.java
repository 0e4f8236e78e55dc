package io.tidemark.topic;

import static io.tidemark.simulation.TestEnvironment.value;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.ResultOrError;
import io.tidemark.store.SeededTestRunner;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableColumnsTest {
    @Test
    void declarationGivesNamesTypesAndPaths() {
        TableColumns columns = value(
                TableColumns.parse(
                        " id LONG,price decimal ( 18 , 2 ) /net(eur ,\n day timestamp \"/Order \"\"Date\"\", UTC\", ok boolean /ok"));

        assertThat(columns.list())
                .containsExactly(
                        new TableColumn("id", TableColumn.Type.LONG, 0, 0, "/id"),
                        new TableColumn("price", TableColumn.Type.DECIMAL, 18, 2, "/net(eur"),
                        new TableColumn("day", TableColumn.Type.TIMESTAMP, 0, 0, "/Order \"Date\", UTC"),
                        new TableColumn("ok", TableColumn.Type.BOOLEAN, 0, 0, "/ok"));
        assertThat(columns)
                .hasToString(
                        "id long, price decimal(18,2) /net(eur, day timestamp \"/Order \"\"Date\"\", UTC\", ok boolean");
        assertThat(value(TableColumns.parse(" "))).isEqualTo(TableColumns.NONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        id                    | is not a valid column declaration
        id long,              | is not a valid column declaration
        ID long               | is not a valid column name
        1st long              | is not a valid column name
        kafka_key string      | begins with kafka_
        id long, id string    | declared twice
        id int                | unknown type 'int'
        id string(20)         | unknown type 'string(20)'
        p decimal             | such as decimal(18,2)
        p decimal(39,2)       | such as decimal(18,2)
        p decimal(2,3)        | such as decimal(18,2)
        id long city string   | Is a comma missing?
        id long to.city       | invalid path
        id long /a b          | invalid path
        id long /a~2          | invalid path
        id long "/a           | invalid path
        """)
    void wrongDeclarationIsRefusedWithItsReason(String declaration, String reason) {
        assertThat(TopicConfig.DEFAULTS.with(TopicConfig.TABLE_COLUMNS, declaration))
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().message()).contains(reason));
    }

    @Test
    void numberOfColumnsIsLimited() {
        String most = IntStream.range(0, TableColumnsParser.MAX_COLUMNS)
                .mapToObj(i -> "c" + i + " long")
                .collect(joining(","));

        assertThat(value(TableColumns.parse(most)).list()).hasSize(TableColumnsParser.MAX_COLUMNS);
        assertThat(TableColumns.parse(most + ",more long")).isInstanceOf(ResultOrError.Failure.class);
    }

    /** The store keeps the printed form, so it must parse to the same columns. */
    @Test
    @Exhaustive
    void acceptedDeclarationIsTheSameAfterPrintingAndParsing() {
        String[] pieces = {"/", "/", "\"", "\"\"", " ", ",", "(", ")", "~0", "a", "\n", "\u2003", ", b long "};
        Random random = new Random(SeededTestRunner.firstSeed(1));
        int accepted = 0;
        for (int i = 0; i < 50_000; i++) {
            String path = random.ints(random.nextInt(6), 0, pieces.length)
                    .mapToObj(piece -> pieces[piece])
                    .collect(joining());
            String declaration = "a long " + (random.nextBoolean() ? "\"/" + path + "\"" : path);
            if (TableColumns.parse(declaration) instanceof ResultOrError.Success<TableColumns> parsed) {
                assertThat(TableColumns.parse(parsed.value().toString()))
                        .as(declaration)
                        .isEqualTo(parsed);
                accepted++;
            }
        }
        assertThat(accepted).isGreaterThan(10_000);
    }
}
