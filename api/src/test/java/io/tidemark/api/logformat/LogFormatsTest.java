package io.tidemark.api.logformat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final String EXPORT = "2026-05-20T10:00:01.000Z ";
    private static final String TAIL = "2026-05-20T10:00:01.000000+00:00 2026/05/20/[$LATEST]0123abcd ";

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
        2026-05-20T10:00:00.000Z→r1→ERROR→Invoke Error →{"errorType":"E"}¶ | time=2026-05-20T10:00:00.000Z;request_id=r1;level=ERROR;message=Invoke Error;*{"errorType":"E"}
        2026-05-20T10:00:00.000Z→r1→ERROR→Invoke Error →{"errorTy | time=2026-05-20T10:00:00.000Z;request_id=r1;level=ERROR;*Invoke Error →{"errorTy
        2026-05-20T10:00:00.000Z→r1→INFO→{"a": →{"b":1}}     | time=2026-05-20T10:00:00.000Z;request_id=r1;level=INFO;*{"a": →{"b":1}}
        [ERROR] disk full                                    | -
        2026-05-20T10:00:00.000Z→INFO→main.go:12→started     | -
        1→2→INFO→4                                           | -
        REPORT RequestId: r1 was late                        | -
        STOP RequestId: r1                                   | -
        """)
    void lambdaLineHasTheFieldsOfItsKind(String line, String fields) {
        for (String prefix : List.of("", EXPORT, TAIL)) {
            assertThat(parse(LogFormats.DEFAULT, prefix + line).replace("lambda.", ""))
                    .as(prefix)
                    .isEqualTo(fields);
        }
    }

    @Test
    void jsonObjectFitsLambdaOnlyAfterAPrefixOfCloudWatch() {
        assertThat(parse(LogFormats.DEFAULT, EXPORT + "{\"url\":\"/a\", \"b\":1}¶"))
                .isEqualTo("*{\"url\":\"/a\", \"b\":1}");
        assertThat(parse(LogFormats.DEFAULT, TAIL + "{\"a\":1}")).isEqualTo("*{\"a\":1}");
        for (String prefix : List.of("", EXPORT + "level=error ", EXPORT + EXPORT, TAIL + "a/b ")) {
            assertThat(parse(LogFormats.DEFAULT, prefix + "{\"a\":1}"))
                    .as(prefix)
                    .isEqualTo(NO_FIT);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        level=error msg="disk \\"a\\" is full" n= ¶ | level=error;msg=disk "a" is full;n=
        url=/a?b=c  größe=5→sample#load=2           | url=/a?b=c;größe=5;sample#load=2
        dir="C:\\\\" code="\\x1b\\u00fc" a="" a=2   | dir=C:\\;code=\\x1bü;a=;a=2
        a=1 b="x y"¶panic: no¶¶goroutine 1¶         | a=1;b=x y;*panic: no¶¶goroutine 1
        a=1 b="x¶y" ¶c=3¶→d=4 failed¶e=5            | a=1;b=x¶y;c=3;*d=4 failed¶e=5
        a=1 failed¶b=2                              | -
        ¶failed                                     | -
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
        "GET / HTTP/1.1" 304 - "-" "curl/8 (a; \\"b\\")"¶ | method=GET;path=/;protocol=HTTP/1.1;status=304;user_agent=curl/8 (a; \\"b\\")
        "GET / HTTP/2.0" 502 0 "/r" "bot" "10.0.0.2"      | method=GET;path=/;protocol=HTTP/2.0;status=502;bytes=0;referer=/r;user_agent=bot;*"10.0.0.2"
        "GET / HTTP/2.0" 502 0 "/r" "bot" rt=0.5          | method=GET;path=/;protocol=HTTP/2.0;status=502;bytes=0;referer=/r;user_agent=bot;rt=0.5
        "GET / HTTP/2.0" 500 7 "/r" "Mozi                 | method=GET;path=/;protocol=HTTP/2.0;status=500;bytes=7;*"/r" "Mozi
        "-" 408 0 "-" "-"                                 | status=408;bytes=0
        "\\x16" 400 0 "-" "-" rt=0.5 urt="-"               | request=\\x16;status=400;bytes=0;rt=0.5
        "GET / HTTP/1.1" 500 7¶Error: no¶→at a¶           | method=GET;path=/;protocol=HTTP/1.1;status=500;bytes=7;*Error: no¶→at a
        "GET / HTTP/1.1" 500 7 "/r" "bot"¶Error: no       | method=GET;path=/;protocol=HTTP/1.1;status=500;bytes=7;referer=/r;user_agent=bot;*Error: no
        "GET / HTTP/1.1" 500 7 "-" "-" rt=1¶Error: no     | method=GET;path=/;protocol=HTTP/1.1;status=500;bytes=7;rt=1;*Error: no
        "GET / HTTP/1.1" 500 7 "-" "-" "a"¶Error: no      | method=GET;path=/;protocol=HTTP/1.1;status=500;bytes=7;*"a"¶Error: no
        "GET / HTTP/1.1" 200 7 "-" "-"¶a - - [b] "GET / HTTP/1.1" 500 7 | -
        "GET / HTTP/1.1" OK 12                            | -
        "GET / HTTP/1.1" 200 many                         | -
        "GET / HTT                                        | -
        """)
    void accessLineHasTheFieldsOfItsForm(String end, String fields) {
        String start = "client=10.0.0.1;user=ann;time=20/May/2026:10:00:00 +0000;";

        assertThat(parse(LogFormats.DEFAULT, CLIENT + end)).isEqualTo(fields.equals(NO_FIT) ? fields : start + fields);
    }

    @Test
    void accessLineWithADashForItsUserHasNoUser() {
        assertThat(parse(LogFormats.DEFAULT, CLIENT.replace("ann", "-") + "\"-\" 408 -"))
                .isEqualTo("client=10.0.0.1;time=20/May/2026:10:00:00 +0000;status=408");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=1", CLIENT + "\"-\" 408 0", CLIENT + "\"-\" 408 0 \"-\" \"bot\""})
    void lineEndingBeforeAStackTraceMayBeCrLf(String line) {
        assertThat(parse(LogFormats.DEFAULT, line + "\r¶Error: no"))
                .isEqualTo(parse(LogFormats.DEFAULT, line) + ";*Error: no");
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
        <_> <level> <message>       | 10:00  WARN   a  b            | level=WARN;message=a  b
        <_>  <level> <_>            | 10:00 ERROR a                 | level=ERROR
        <_>Z <level> 1 --- <_>      | 10:00Z  WARN   1  --- a       | level=WARN
        <level> <message>           | ` WARN slow`                  | level=WARN;message=slow
        [<level>] [<thread>] <_>    | [INFO ] [   main] a           | level=INFO;thread=main
        a=<a> b=<b>                 | a=  b=2                       | a=;b=2
        user <u> took <ms> ms       | user  took 5 ms               | u=;ms=5
        a=<a> <b>                   | a= x y                        | a=;b=x y
        at: <a> a a b <b>           | at:  x a  a   a b  y          | a=x a;b=y
        <a> <b> <c>                 | x  z                          | -
        <a> b <c>                   | x→b y                         | -
        "<a>" <c>                   | "x\\" y"   1                  | a=x\\" y;c=1
        <_>"GET <route> <_>         | a "GET /b HTTP/1.1" 200 "-"   | route=/b
        <_> u=<u>\\n\\n<ex>: <_>    | failed u=7¶¶a.B: no¶→at c     | u=7;ex=a.B
        [<level>] <*json>           | [INFO] {"a":1}                | level=INFO;*{"a":1}
        <_> <*logfmt>               | 10:00 a=1 b=2                 | a=1;b=2
        <_> <*logfmt>               | 10:00 a=1¶panic: no           | a=1;*panic: no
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
    void literalTextIsFoundWhereARegexFindsIt() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String literal = randomText(random, 1 + random.nextInt(5));
            String line = randomText(random, random.nextInt(20));
            int from = random.nextInt(line.length() + 1);
            Matcher expected = Pattern.compile(literal.replaceAll(" +", " +")).matcher(line);

            assertThat(new Literal(literal).indexIn(Bytes.utf8(line), from))
                    .as("'%s' in '%s' from %d", literal, line, from)
                    .isEqualTo(expected.find(from) ? expected.start() : -1);
        }
    }

    private static String randomText(Random random, int length) {
        return random.ints(length, 0, 3)
                .mapToObj(i -> "ab ".substring(i, i + 1))
                .collect(Collectors.joining());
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
        <*xml>           | does not start a placeholder
        <*json> <a>      | must come last
        <a>\\d+          | It is not a regular expression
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
