package io.tidemark.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MachineZoneTest {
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
        assertThat(MachineZone.of(variable, directory)).contains(ZoneId.of(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Europe/Berln", "CET-1CEST", "CET-1CEST,M3.5.0,M10.5.0/3", "+02:00", "GMT+25", "/no/file"})
    void unknownValueGivesNoZone(String variable) {
        assertThat(MachineZone.of(variable, directory)).isEmpty();
    }

    @Test
    void linksAreFollowed() throws IOException {
        Files.createSymbolicLink(directory.resolve("other"), Path.of("../share/zoneinfo/Europe/Oslo"));
        Path link = Files.createSymbolicLink(directory.resolve("localtime"), Path.of("other"));

        assertThat(MachineZone.of(":" + link, directory)).contains(ZoneId.of("Europe/Oslo"));
    }

    @Test
    void copyIsFoundByItsContent() throws IOException {
        Path asia = Files.createDirectory(directory.resolve("Asia"));
        Files.writeString(asia.resolve("Seoul"), "one");
        Files.writeString(asia.resolve("Tokyo"), "two");

        assertThat(MachineZone.of(":" + Files.writeString(directory.resolve("copy"), "two"), directory))
                .contains(ZoneId.of("Asia/Tokyo"));
        assertThat(MachineZone.of(":" + Files.writeString(directory.resolve("odd"), "six"), directory))
                .isEmpty();
    }

    @Test
    void containerWithoutLocaltimeIsInUtc() {
        assertThat(MachineZone.of(":" + directory.resolve("etc/localtime"), directory))
                .contains(ZoneOffset.UTC);
    }
}
