package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

final class DurationOptionsTest {
    private static final CommandLine PARSER = Main.parser();

    @ParameterizedTest
    @CsvSource({
        "local --commit-interval,         PT2S,   2000|2000ms|2s|2 seconds|1s1000ms",
        "local --maintenance-interval,    PT2M,   120|120000ms|120s|2m|2 min|1m 60s",
        "local --max-transaction-timeout, PT2H,   7200|7200s|120m|2h|2 hours|1h60m|1H60M|120MIN",
        "local --default-retention,       P14D,   1209600000ms|336h|14d|14 days|2w|1w7d|14D|2 Weeks",
        "local --default-retention,       P730D,  2y|2Y|2 years|1y365d",
        "audit --garbage-days,            P7D,    7|168h|7d|1 week",
        "tables wait orders --timeout,    PT90S,  90|+90|90s|1m30s",
    })
    void eachDurationTakesTheSameUnitsAndItsOldSpelling(String option, Duration expected, String spellings) {
        for (String spelling : spellings.split("\\|", -1)) {
            assertThat(parse(option, spelling)).as(spelling).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"1M", "1 month", "1Y6M", "6 M", "s", "1s1", "-1s", "1.5h", "99999999999w", "99999999999999999999"
            })
    void unclearOrHugeDurationIsRejected(String spelling) {
        for (String option : List.of("local --default-retention", "local --maintenance-interval")) {
            assertThatThrownBy(() -> parse(option, spelling)).isInstanceOf(ParameterException.class);
        }
    }

    private static Object parse(String option, String value) {
        ParseResult parsed = PARSER.parseArgs((option.replace(' ', '\n') + "=" + value).split("\n", -1));
        while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
        }
        Object found = parsed.matchedOptions().get(0).getValue();
        return found instanceof Optional<?> optional ? optional.orElseThrow() : found;
    }
}
