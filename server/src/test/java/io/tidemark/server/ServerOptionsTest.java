package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.maintenance.MaintenanceSettings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ServerOptionsTest {
    private static final ServerOptions ON_AWS =
            ServerOptions.DEFAULT.withLocation(new StorageBackend.Aws("table", "bucket", Optional.empty()));

    @Test
    void maintenanceOnAwsGetsTheCapacityFromTheVariables() throws StartupException {
        assertThat(ON_AWS.maintenanceSettings(Map.of())).isEqualTo(MaintenanceSettings.USUAL);
        assertThat(ON_AWS.maintenanceSettings(
                        Map.of("TIDEMARK_TABLE_WRITE_UNITS", "80", "TIDEMARK_TABLE_READ_UNITS", "40")))
                .isEqualTo(MaintenanceSettings.USUAL.withCapacity(80, 40));
    }

    @Test
    void wrongCapacityStopsTheStart() {
        assertThatThrownBy(() -> ON_AWS.maintenanceSettings(Map.of("TIDEMARK_TABLE_WRITE_UNITS", "many")))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("TIDEMARK_TABLE_WRITE_UNITS");
    }
}
