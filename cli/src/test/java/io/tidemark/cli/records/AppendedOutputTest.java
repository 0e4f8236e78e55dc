package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Output;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AppendedOutputTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedSaveKeepsALineThatAnotherProgramAppendsRightAfterAPage(boolean hasNextPage, @TempDir Path directory)
            throws IOException {
        Path path = directory.resolve("out");
        try (Output own = new Output(new FileOutputStream(path.toFile(), true), path);
                Output other = new Output(new FileOutputStream(path.toFile(), true), path)) {
            AppendedOutput output = new AppendedOutput(own);
            output.append(() -> {
                print(own, "first");
                print(other, "other");
            });
            if (hasNextPage) {
                output.append(() -> print(own, "s\u00e9cond"));
            }

            assertThatThrownBy(() -> output.save(() -> {
                        throw new CommandFailure("full");
                    }))
                    .hasMessage("full");
        }
        assertThat(path).hasContent("first\nother\n");
    }

    private static void print(Output out, String line) {
        out.line(line);
        out.send();
    }
}
