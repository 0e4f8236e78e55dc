package io.tidemark.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZoneOffset;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

final class ZoneOptionTest {

    @Test
    void cutRefusesAYearThatCouldBeAnOffset() {
        ZoneOption times = new ZoneOption();
        times.spec = new CommandLine(CommandSpec.create()).getCommandSpec();
        times.zone = Optional.of(ZoneOffset.UTC);

        assertThatThrownBy(() -> times.parseCut("--before", "2099")).hasMessageContaining("write 2099-01");
        assertThat(times.parseCut("--before", "2099-01")).isEqualTo("2099-01-01T00:00:00Z");
        assertThatThrownBy(() -> times.parseCut("--before", "2022")).hasMessageContaining("write 2022-01");
        assertThat(times.parseCut("--before", "2022-01")).isEqualTo("2022-01-01T00:00:00Z");
    }
}
