package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.cli.input.Samples.Loaded;
import io.tidemark.common.Bytes;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which field has the time, in tables, JSON and the JSON lines of a log. In a file, ' stands for ", and ~ ends a line. */
class FieldsWithTimesTest {
    private static final Instant TIME = Instant.parse("2024-03-09T08:15:02Z");
    private static final String EARLIER = "{'time':'2024-03-09T08:15:01Z'}";
    private static final String TEXT = "2024-03-09 08:15:01 INFO starting";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'msg':'LONG','time':'2024-03-09T08:15:02Z'}",
                "{'request':{'id':1},'ts':1709972102,'expires':'2030-01-01','level':30}",
                "{'@timestamp':'2024-03-09T08:15:02Z','time':'2024-03-09T08:15:02Z','msg':''}",
                "{'time':1709972102000,'msg':''}"
            })
    void entryWithAUsualNameForItsTimeIsARecord(String object) {
        String line = object.replace("LONG", "x".repeat(350));
        for (String above : List.of("starting~" + EARLIER, TEXT, TEXT + "~" + EARLIER.replace("}", ",'msg':''}"))) {
            Loaded log = load("app.log", above + "~" + line + "~\tat Main.run");

            assertThat(log.times()).as(above).endsWith(TIME.minusSeconds(1), TIME);
            assertThat(log.values()).last().isEqualTo(text(line + "~\tat Main.run"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        asctime    | {'asctime':'2024-03-09 08:15:02,000','event':'a'}
        created_at | {'created_at':1709972102}
        meta.sent  | {'time':0.5,'meta':{'sent':'2024\\/03\\/09 08:15:02'}}
        """)
    void objectsBelowABannerNeedNoOptionIfOneFieldHasTheirTime(String field, String object) {
        Loaded log = load("app", "starting~" + object + "~" + object);

        assertThat(log.times()).containsExactly(TIME, TIME);
        assertThat(log.summary().notes()).contains("timestamp field: \"" + field + "\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        created_at | {'created_at':1709972102,'user':{'signup_date':'2019-05-01'}}
        time       | {'timestamp':'2019-05-01T00:00:00Z','time':'2024-03-09T08:15:02Z'}
        time       | {'time':'2024-03-09T08:15:02Z','timestamp':'2019-05-01T00:00:00Z'}
        date,clock | {'date':'2024-03-09','clock':'08:15:02'}
        """)
    void objectBelowABannerIsRefusedAsInJsonLinesUntilTheOptionNamesItsTime(String field, String object) {
        String refusal = catchThrowable(() -> load("a.jsonl", "~" + object)).getMessage();

        assertThatThrownBy(() -> load("app.log", "starting~" + object)).hasMessage(refusal);
        assertThat(load("app.log", "starting~" + object, "--time=" + field).times())
                .containsExactly(TIME);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'msg':'b','user':{'signup_time':'2019-05-01T00:00:00Z'}}", "{'signup':'2019-05-01'}"})
    void objectWithItsOnlyTimeInAnotherFieldIsRefusedUntilAnOptionDecides(String object) {
        String lines = "starting~" + EARLIER + "~" + object + "~" + EARLIER;

        assertThatThrownBy(() -> load("app.log", lines))
                .hasMessageContainingAll("line 3", "--other-times split", "--time \"time\" --other-times join");
        assertThatThrownBy(() -> load("app.log", "starting~" + object + "~" + EARLIER))
                .hasMessageContaining("line 3");
        assertThat(load("app.log", lines, "--other-times=split").times())
                .containsExactly(TIME.minusSeconds(1), Instant.parse("2019-05-01T00:00:00Z"), TIME.minusSeconds(1));
        assertThat(load("app.log", lines, "--time=time", "--other-times=join").values())
                .containsExactly(text("starting~" + EARLIER + "~" + object), text(EARLIER));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        created_at | {'created_at':1709973003,'level':'info','msg':'c'}
        @t         | {'@t':'2024-03-09T08:30:03Z','@m':'a'}
        t.$date    | {'t':{'$date':'2024-03-09T08:30:03Z'},'s':'I','msg':'a'}
        time       | {'time':'2024-03-09T08:30:03Z'}
        """)
    void objectThatMayFollowATextIsRefusedUntilAnOptionDecides(String field, String object) {
        for (String end : List.of("", "~" + object, "~2024-03-09 08:45:00 INFO end")) {
            String lines = TEXT + "~" + object + end;

            assertThatThrownBy(() -> load("app.log", lines))
                    .hasMessageContainingAll("may be a separate record", "--other-times join", "--other-times split");
            for (String option : List.of("--other-times=split", "--time=" + field)) {
                assertThat(load("app.log", lines, option).times())
                        .hasSize(end.isEmpty() ? 2 : 3)
                        .startsWith(TIME.minusSeconds(1), Instant.parse("2024-03-09T08:30:03Z"));
            }
            assertThat(load("app.log", lines, "--other-times=join").values().get(0))
                    .contains(text(object));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"2024-03-09T07:15:02Z", "2024-03-09T08:15:01Z", "2025-03-09T08:15:02Z"})
    void objectsInAnotherZoneAtOnceOrAfterALongPauseDoNotJoinAText(String time) {
        String object = "~{'signup':'2019-05-01','@t':'" + time + "'}";

        assertThatThrownBy(() -> load("app.log", TEXT + object + object)).hasMessageContaining("--other-times split");
    }

    @Test
    void objectWithTwoTimesFarBelowTextsNeedsItsFieldNamed() {
        String lines =
                (TEXT + "~").repeat(1_001) + "{'start_time':'2024-03-09 08:00:00','asctime':'2024-03-09 08:15:02,000'}";

        assertThatThrownBy(() -> load("app.log", lines)).hasMessageContaining("--other-times split");
        assertThatThrownBy(() -> load("app.log", lines, "--other-times=split"))
                .hasMessageContaining("Choose one with --time");
        assertThatThrownBy(() -> load("app.log", lines, "--time=sent")).hasMessageContaining("no record has the field");
        assertThat(load("app.log", lines, "--time=asctime").times())
                .hasSize(1_002)
                .endsWith(TIME);
    }

    @Test
    void optionNamesTheKeyOfLogfmtLinesAmongTexts() {
        assertThat(load("app.log", TEXT + "~a='b \\' sent=1' word  sent=1709972102~" + TEXT, "--time=sent")
                        .times())
                .containsExactly(TIME.minusSeconds(1), TIME, TIME.minusSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'msg':'a'}", "{'time':'soon'}"})
    void objectWithoutAClearTimeAmongJsonLinesIsABadRow(String object) {
        String lines = "starting~" + EARLIER + "~" + object;

        assertThatThrownBy(() -> load("app.log", lines))
                .hasMessageContainingAll("line 3", "--time", "--other-times join", "--skip-bad")
                .hasMessageNotContaining("--time-regex");
        assertThat(load("app.log", lines, "--other-times=join").values()).containsExactly(text(lines));
    }

    @Test
    void optionsNameTheFieldsOfJsonLinesInALog() {
        Loaded log = load(
                "app.log",
                "starting~{'time':'2020-01-01','a':{'sent':1709972102,'id':7}}",
                "--time=a.sent",
                "--key=a.id");

        assertThat(log.times()).containsExactly(TIME);
        assertThat(log.records().get(0).record().key()).isEqualTo(Optional.of(Bytes.utf8("7")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'id':7}",
                "{'order':7,'expires_at':1709972400}",
                "{'order':7,'timestamp':'2024-03-09T08:17:00Z'}",
                "{'born':'1990-01-01'}~{'born':'1991-01-01'}~{'expires':'2030-01-01'}",
                "{'id':7,'expires':'2024-03-10T08:00:00Z'}",
                "{'message':'ok','expires_at':1710000000}",
                "{'message':'ok','expires_at':1893456000}",
                "{'id':7,'start_time':'2024-03-09T08:00:00Z'}",
                "{'message':'hello','created_at':1556668800}"
            })
    void objectInTheMessageOfATextLineStaysInItsRecord(String object) {
        assertThat(load("app.log", TEXT + "~" + object + "~" + TEXT).values())
                .containsExactly(text(TEXT + "~" + object), TEXT);
    }

    @Test
    void objectOfTheSameSecondAsItsTextLineStaysInItsRecord() {
        String record = TEXT + "~{'order':7,'created_at':'2024-03-09T08:15:01.250Z'}";

        assertThat(load("app.log", record + "~2024-03-09 08:45:00 INFO end").values())
                .hasSize(2)
                .startsWith(text(record));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        a.jsonl | created_at | {'created_at':1709972102,'user':{'signup_date':'2019-05-01'}}
        a.jsonl | a.sentAt   | {'due_time':'2019-05-01','a':{'sentAt':1709972102000}}
        a.csv   | ordered_at | delivery_date,ordered_at~2019-05-01,1709972102
        a.csv   | Ordered At | Ordered At,paid_at~1709972102,1709972200
        """)
    void numberNamedLikeAnEventBesideAnotherTimeNeedsTheOption(String name, String field, String lines) {
        assertThatThrownBy(() -> load(name, lines)).hasMessageContainingAll(field, "Choose one with --time");

        assertThat(load(name, lines, "--time=" + field).times()).containsExactly(TIME);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'created_at':1709972102,'id':1556668800}",
                "{'created_at':1556668800,'time':'2024-03-09T08:15:02Z'}",
                "{'Timestamp':1709972102,'updated_at':1556668800}",
                "{'created_at':1556668800,'ts':'2024-03-09T09:15:02+01:00[Europe/Berlin]'}",
                "{'id':1556668800,'seat':1556668800,'SEAT':1556668800,'retry_at':3,'sent':'2024-03-09T08:15:02Z'}",
                "{'Records':[{'eventVersion':'1.08','userIdentity':{'type':'AssumedRole','sessionContext':{'attributes':"
                        + "{'creationDate':'2024-03-09T07:00:00Z'}}},'eventTime':'2024-03-09T08:15:02Z'}]}"
            })
    void objectWithOneLikelyTimeNeedsNoOption(String object) {
        assertThat(load("a.json", object).times()).containsExactly(TIME);
    }

    @ParameterizedTest
    @CsvSource({
        "2024-03, yyyy-MM, 03",
        "Mar 2024, MMM yyyy, 03",
        "202403, yyyyMM, 03",
        "3/24, M/yy, 03",
        "2024, yyyy, 01"
    })
    void monthOrYearBeginsOnItsFirstDay(String time, String pattern, String month) {
        assertThat(load("a.csv", "period,v~" + time + ",a", "--time-format=" + pattern)
                        .times())
                .containsExactly(Instant.parse("2024-" + month + "-01T00:00:00Z"));
    }

    @ParameterizedTest
    @CsvSource({"a.log, 2024-03-09 a, yyyy-MM", "a.csv, 't,v~2024-03,a', yyyy-mm", "a.csv, 't,v~2024-03,a', yyyy-ww"})
    void patternThatWouldLoseADayIsRefused(String name, String lines, String pattern) {
        assertThatThrownBy(() -> load(name, lines, "--time-format=" + pattern)).hasMessageContaining("--time-format");
    }

    private Loaded load(String name, String lines, String... options) {
        return new Samples(directory, ZoneOffset.UTC).load(name, text(lines), options);
    }

    private static String text(String lines) {
        return lines.replace('~', '\n').replace('\'', '"');
    }
}
