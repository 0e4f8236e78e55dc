package io.tidemark.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MachineZoneTest {
    private static final Path DATABASE = Path.of("/usr/share/zoneinfo");
    private static final Instant END = Instant.parse("2040-01-01T00:00:00Z");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "utc, UTC",
        ":Etc/utc, Etc/UTC",
        "GMT, GMT",
        "UTC0, GMT",
        "GMT+2, GMT-02:00",
        "GMT-05:30, GMT+05:30",
        "JST-9, GMT+09:00",
        "<-03>3, GMT-03:00",
        ":/usr/share/zoneinfo/Europe/Berlin, Europe/Berlin",
        "/usr/share/zoneinfo/posix/Asia/Tokyo, Asia/Tokyo"
    })
    void valueMeansWhatItMeansToOtherPrograms(String variable, String expected) {
        assertThat(MachineZone.of(variable)).contains(ZoneId.of(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Europe/Berln", "CET-1CEST", "CET-1CEST,M3.5.0,M10.5.0/3", "+02:00", "GMT+25", "/no/file"})
    void unknownValueGivesNoZone(String variable) {
        assertThat(MachineZone.of(variable)).isEmpty();
    }

    @Test
    void linksAreFollowed() throws IOException {
        Files.createSymbolicLink(directory.resolve("other"), Path.of("../share/zoneinfo/Europe/Oslo"));
        Path link = Files.createSymbolicLink(directory.resolve("localtime"), Path.of("other"));

        assertThat(MachineZone.of(":" + link)).contains(ZoneId.of("Europe/Oslo"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"UTC", "Europe/Berlin", "Europe/London", "Asia/Kolkata", "America/New_York", "America/Sao_Paulo"
            })
    void copyIsFoundByItsOffsetsAlsoIfItIsMountedOverTheFileOfAnotherZone(String name) throws IOException {
        Path target = Files.createDirectories(directory.resolve("zoneinfo/Etc")).resolve("UTC");
        Files.copy(DATABASE.resolve(name), target);
        Path link = Files.createSymbolicLink(directory.resolve("localtime"), target);
        Path copy = Files.copy(target, directory.resolve("copy"));

        for (Path file : List.of(link, copy)) {
            ZoneRules found = MachineZone.of(":" + file).orElseThrow().getRules();
            for (Instant day = Instant.EPOCH; day.isBefore(END); day = day.plus(Duration.ofDays(5))) {
                assertThat(found.getOffset(day))
                        .isEqualTo(ZoneId.of(name).getRules().getOffset(day));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 50, 500})
    void damagedFileGivesNoZone(int bytes) throws IOException {
        byte[] start = Arrays.copyOf(Files.readAllBytes(DATABASE.resolve("Europe/Berlin")), bytes);

        assertThat(MachineZone.of(":" + Files.write(directory.resolve("odd"), start)))
                .isEmpty();
    }

    @Test
    void containerWithoutLocaltimeIsInUtc() {
        assertThat(MachineZone.of(":" + directory.resolve("etc/localtime"))).contains(ZoneOffset.UTC);
    }
}
