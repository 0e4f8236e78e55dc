package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** docs/generate.py reads the metrics from the sources. This compares its page with what a server really shows. */
class MetricsPageIT {
    @Test
    void eachHelpLineOfAServerIsInTheReference() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/metrics.md")).replaceAll("\\{[\\w,]+}", "");
        List<String> rows;
        try (TidemarkServer server = TidemarkServer.start();
                InputStream metrics = server.url().resolve("/metrics").toURL().openStream()) {
            rows = new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("# HELP tidemark_"))
                    .map(line -> line.replaceFirst("# HELP (\\w+) (.*)", "| `$1` | $2. |"))
                    .toList();
        }

        assertThat(rows).hasSizeGreaterThan(10);
        assertThat(page.lines()).containsAll(rows);
    }
}
