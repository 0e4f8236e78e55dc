package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.store.SeededTestRunner;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@Exhaustive
class IsoTimeTest {
    private static final List<String> ENDINGS = List.of(
            " | | |.|,|:|.5|.250|.123456789012|,250|7|Z|z|+02:00|-0530|]|\"|\t|\u202f|PM|am|p.m.|vorm.|nachm.|下午|오전|UTC|CEST|INFO|٣"
                    .split("\\|", -1));

    /** With slashes in the date, the patterns read the time. */
    @Test
    void timeEqualsThatOfThePatternsWhateverFollowsIt() {
        TimeSpellings spellings =
                new TimeSpellings(new InputOptions(), new ZoneSpellings(ZoneId.of("Europe/Berlin")), LocalDate.EPOCH);
        Random random = new Random(SeededTestRunner.firstSeed(1));
        int found = 0;
        for (int i = 0; i < 50_000; i++) {
            String date = "%04d-%02d-%02d".formatted(random.nextInt(10_000), random.nextInt(14), random.nextInt(33));
            String rest = "%c%02d:%02d:%02d"
                            .formatted("T t".charAt(i % 3), random.nextInt(26), random.nextInt(62), random.nextInt(62))
                    + random.ints(random.nextInt(4), 0, ENDINGS.size())
                            .mapToObj(ENDINGS::get)
                            .collect(Collectors.joining());
            if (i % 5 == 0) {
                int at = random.nextInt(9);
                rest = rest.substring(0, at) + " +-.:/Z1x٣".charAt(random.nextInt(10)) + rest.substring(at + 1);
            }
            String withSlashes = date.replace('-', '/');

            assertThat(spellings.at("[" + date + rest, 1))
                    .as(date + rest)
                    .hasToString(
                            spellings.at("[" + withSlashes + rest, 1).toString().replace(withSlashes, date));
            if (spellings.at(date + rest, 0).isPresent()) {
                found++;
            }
        }
        assertThat(found).isGreaterThan(10_000);
    }

    @Test
    void zoneDoesNotDependOnTheTextBefore() {
        List<String> texts = ENDINGS.stream()
                .flatMap(first -> Stream.of("", "Z", "+02:00", "0").map(second -> "16:00:00" + first + second))
                .toList();
        ZoneSpellings used = new ZoneSpellings(ZoneOffset.UTC);
        for (String text : texts) {
            Optional<WrittenTime.Zone> expected = new ZoneSpellings(ZoneOffset.UTC).after(text, 8);
            for (String before : List.of("Z", "z", "+02:00", "-0530", "+02", text.substring(8))) {
                var _ = used.after(before, 0);

                assertThat(used.after(text, 8)).as(before + ", then " + text).isEqualTo(expected);
            }
        }
    }
}
