package io.tidemark.api.logformat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In a line, → is a tab and ¶ a line break. A result lists the fields, and then the rest after a star. */
class LogFormatsTest {
    private static final String NO_FIT = "-";
    private static final String CLIENT = "10.0.0.1 - ann [20/May/2026:10:00:00 +0000] ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        START RequestId: r1 Version: $LATEST¶                | type=START;request_id=r1;version=$LATEST
        END RequestId: r1¶                                   | type=END;request_id=r1
        REPORT RequestId: r1→Duration: 2.05 ms→Billed Duration: 3 ms→Memory Size: 128 MB→Max Memory Used: 64 MB→¶ | type=REPORT;request_id=r1;duration_ms=2.05;billed_duration_ms=3;memory_size_mb=128;max_memory_used_mb=64
        REPORT RequestId: r1→Duration: 9 ms→Init Duration: 140.2 ms→Status: error→Error Type: Runtime.OutOfMemory | type=REPORT;request_id=r1;duration_ms=9;init_duration_ms=140.2;status=error;error_type=Runtime.OutOfMemory
        REPORT RequestId: r1→Duration: 9 ms→¶XRAY TraceId: 1-a→SegmentId: b→Sampled: true→¶ | type=REPORT;request_id=r1;duration_ms=9;xray_trace_id=1-a
        REPORT RequestId: r1 Duration: 9 ms Billed Duration: 10 ms | type=REPORT;request_id=r1;duration_ms=9;billed_duration_ms=10
        2026-05-20T10:00:00.000Z→r1→INFO→{"a":1}¶            | time=2026-05-20T10:00:00.000Z;request_id=r1;level=INFO;*{"a":1}
        2026-05-20T10:00:00.000Z→undefined→ERROR→a→b¶  at c¶ | time=2026-05-20T10:00:00.000Z;request_id=undefined;level=ERROR;*a→b¶  at c
        [WARNING]→2026-05-20T10:00:00.000Z→r1→slow¶          | level=WARNING;time=2026-05-20T10:00:00.000Z;request_id=r1;*slow
        [INFO]→2026-05-20T10:00:00.000Z→→starting            | level=INFO;time=2026-05-20T10:00:00.000Z;request_id=;*starting
        [ERROR] KeyError: 7¶Traceback (most recent call last):¶ | level=ERROR;*KeyError: 7¶Traceback (most recent call last):
        [ERROR] disk full                                    | -
        2026-05-20T10:00:00.000Z→INFO→main.go:12→started     | -
        1→2→INFO→4                                           | -
        REPORT RequestId: r1 was late                        | -
        STOP RequestId: r1                                   | -
        """)
    void lambdaLineHasTheFieldsOfItsKind(String line, String fields) {
        assertThat(parse(LogFormats.DEFAULT, line).replace("lambda.", "")).isEqualTo(fields);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        level=error msg="disk \\"a\\" is full" n= ¶ | level=error;msg=disk "a" is full;n=
        url=/a?b=c  größe=5→sample#load=2           | url=/a?b=c;größe=5;sample#load=2
        dir="C:\\\\" code="\\x1b\\u00fc" a="" a=2   | dir=C:\\;code=\\x1bü;a=;a=2
        level=error failed                          | -
        msg="cut off                                | -
        msg="cut off\\                              | -
        msg="a"b                                    | -
        INFO:root:level=error                       | -
        https://example.com/a?b=c                   | -
        =1                                          | -
        ``                                          | -
        """)
    void logfmtFitsOnlyIfEveryWordIsAPair(String line, String fields) {
        assertThat(parse(LogFormats.DEFAULT, line)).isEqualTo(fields);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        "GET /a?b=1 HTTP/1.1" 200 12                      | method=GET;path=/a?b=1;protocol=HTTP/1.1;status=200;bytes=12
        "GET / HTTP/1.1" 304 - "-" "curl/8 (a; \\"b\\")"¶ | method=GET;path=/;protocol=HTTP/1.1;status=304;referer=-;user_agent=curl/8 (a; \\"b\\")
        "GET / HTTP/2.0" 502 0 "/r" "bot" "10.0.0.2"      | method=GET;path=/;protocol=HTTP/2.0;status=502;bytes=0;referer=/r;user_agent=bot;*"10.0.0.2"
        "GET / HTTP/2.0" 502 0 "/r" "bot" rt=0.5          | method=GET;path=/;protocol=HTTP/2.0;status=502;bytes=0;referer=/r;user_agent=bot;rt=0.5
        "GET / HTTP/2.0" 500 7 "/r" "Mozi                 | method=GET;path=/;protocol=HTTP/2.0;status=500;bytes=7;*"/r" "Mozi
        "-" 408 0 "-" "-"                                 | request=-;status=408;bytes=0;referer=-;user_agent=-
        "GET / HTTP/1.1" OK 12                            | -
        "GET / HTTP/1.1" 200 many                         | -
        "GET / HTT                                        | -
        """)
    void accessLineHasTheFieldsOfItsForm(String end, String fields) {
        String start = "client=10.0.0.1;user=ann;time=20/May/2026:10:00:00 +0000;";

        assertThat(parse(LogFormats.DEFAULT, CLIENT + end)).isEqualTo(fields.equals(NO_FIT) ? fields : start + fields);
    }

    @Test
    void accessLineWithAPrefixDoesNotFit() {
        assertThat(parse(LogFormats.DEFAULT, "shop:80 " + CLIENT + "\"GET / HTTP/1.1\" 200 12"))
                .isEqualTo(NO_FIT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        <_> job <name> took <ms> ms | 10:00 INFO job a b took 5 ms¶ | name=a b;ms=5
        <_> job <name> took <ms> ms | x job a took 5 ms and 6 ms    | -
        <_> job <name> took <ms> ms | x job a→b took 5 ms           | -
        <a> <b>                     | x y→z¶w                       | a=x;b=y→z¶w
        <a>\\t\\<<b>>\\\\           | x→<y>\\                       | a=x;b=y
        "<a> <b>" <c>               | "-" 408 "x y" 1               | -
        "<a>" <c>                   | "x\\" y" 1                    | a=x\\" y;c=1
        [<level>] <*json>           | [INFO] {"a":1}                | level=INFO;*{"a":1}
        <_> <*logfmt>               | 10:00 a=1 b=2                 | a=1;b=2
        <_> <*logfmt>               | 10:00 started                 | *started
        json                        | 10:00 [{main}] { "a":{"b":1}}¶ | *{ "a":{"b":1}}
        json                        | 10:00 {"a":1} done            | -
        none                        | a=1                           | -
        access                      | a=1                           | -
        """)
    void patternFitsTheWholeLine(String format, String line, String fields) {
        assertThat(parse(LogFormats.of(List.of(format)), line)).isEqualTo(fields);
    }

    @Test
    void firstFormatThatFitsIsTaken() {
        LogFormats formats = LogFormats.of(List.of("a=<x> <y>", "logfmt"));

        assertThat(parse(formats, "a=1 b=2")).isEqualTo("x=1;y=b=2");
        assertThat(parse(formats, "b=2")).isEqualTo("b=2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        nginx            | is neither lambda, logfmt
        ``               | is neither lambda, logfmt
        <a><b>           | needs some text between <a> and <b>
        <a               | the < at position 1
        a < b <c>        | the < at position 3
        <*xml>           | begins no placeholder
        <*json> <a>      | must come last
        <a>\\d+          | It is no regular expression
        <a>\\            | only the escapes
        """)
    void wrongFormatIsRefusedWithAdvice(String format, String advice) {
        assertThatThrownBy(() -> LogFormats.of(List.of(format))).hasMessageContaining(advice);
    }

    @Test
    void formatAfterNoneAndTooManyFormatsAreRefused() {
        assertThatThrownBy(() -> LogFormats.of(List.of("none", "json"))).hasMessageContaining("must be the last");
        assertThatThrownBy(() -> LogFormats.of(Collections.nCopies(11, "json"))).hasMessageContaining("at most 10");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REPORT RequestId: r1\tDuration: 2 ms\t",
                "2026-05-20T10:00:00.000Z\tr1\tINFO\t{\"a\":1}",
                "a=\"b \\\"c\\\" \\u00fc\" d=",
                CLIENT + "\"GET / HTTP/1.1\" 200 1 \"-\" \"a\\\"\" b=\"c\""
            })
    void damagedLineGivesOnlyValuesThatItHas(String whole) {
        LogFormats all = LogFormats.of(List.of("lambda", "logfmt", "access", "json", "\"<a>\" <*logfmt>"));
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            StringBuilder line = new StringBuilder(whole.substring(0, 1 + random.nextInt(whole.length())));
            line.setCharAt(random.nextInt(line.length()), "\"\\ \t=:{}[x".charAt(random.nextInt(10)));

            all.parse(Bytes.utf8(line.toString()))
                    .ifPresent(parsed -> assertThat(parsed.fields())
                            .as(line.toString())
                            .allMatch(field -> line.indexOf("\\") >= 0
                                    || line.indexOf(field.value().utf8()) >= 0));
        }
    }

    private static String parse(LogFormats formats, String line) {
        return formats.parse(Bytes.utf8(line.replace('→', '\t').replace('¶', '\n')))
                .map(parsed -> Stream.concat(
                                parsed.fields().stream()
                                        .map(field -> field.name() + "="
                                                + field.value().utf8()),
                                parsed.rest().stream().map(rest -> "*" + rest.utf8()))
                        .collect(Collectors.joining(";")))
                .orElse(NO_FIT)
                .replace('\t', '→')
                .replace('\n', '¶');
    }
}
