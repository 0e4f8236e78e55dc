package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.RepositoryFiles;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Holds the pools in {@code /metrics} against the sources and the manual, so that a new pool is not forgotten. */
final class MemoryMetricsIT {
    private static List<String> reported = List.of();

    @BeforeAll
    static void readMetrics() throws IOException {
        try (TidemarkServer server = TidemarkServer.start();
                InputStream metrics = server.url().resolve("/metrics").toURL().openStream()) {
            String text = new String(metrics.readAllBytes(), StandardCharsets.UTF_8);
            reported = find("tidemark_memory_used_bytes\\{pool=\"(\\w+)\"", text);
        }
    }

    @Test
    void eachPoolOfTheSourcesIsReported() throws IOException {
        List<String> created = RepositoryFiles.java().entrySet().stream()
                .filter(file -> file.getKey().contains("/src/main/"))
                .flatMap(file -> find("new MemoryBudget\\(\\s*\"(\\w+)\"", file.getValue()).stream())
                .toList();

        assertThat(created).contains("grown_batches", "delivered_batches");
        assertThat(reported).doesNotHaveDuplicates().containsAll(created);
    }

    @Test
    void eachReportedPoolIsInTheManual() throws IOException {
        assertThat(find("`(\\w+)`", Files.readString(Path.of("../docs/internals/inner-limits.md"))))
                .containsAll(reported);
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
