package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.aws.AwsSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What needs no emulator. {@link RestoreCommandIT} has the rest. */
final class RestoreCommandTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --time=-2h --resume-maintenance            | --resume-maintenance cannot be combined with --time
        --time=-2h --topic=t                       | --topic and --output must be given together
        --time=-2h --output=f                      | --topic and --output must be given together
        --time=-2h --key=k                         | --key needs --topic
        --topic=t --output=f                       | --topic and --give-up need --time
        --give-up                                  | --topic and --give-up need --time
        --time=-2h --topic=t --output=f --give-up  | --give-up applies only to a full restore, so it cannot be combined with --topic
        """)
    void optionsThatDoNotFitAreRefusedBeforeAnyRequest(String options, String reason) {
        CommandResult.assertRejected(
                reason, "restore", ("--endpoint=http://127.0.0.1:0 --table=log --bucket=b " + options).split(" "));
    }

    @Test
    void directoryAndArnAreRefused() {
        assertThat(CommandResult.of("restore", "--data=" + folder).err()).contains("#back-up-a-data-directory");
        CommandResult.assertRejected(
                "--table must be a table name, not an ARN",
                "restore",
                "--endpoint=http://127.0.0.1:0",
                "--table=arn:aws:dynamodb:eu-central-1:123456789012:table/log",
                "--bucket=b");
    }

    @Test
    void printedCommandKeepsTheRegionAndQuotesTheUsersText() {
        PrintWriter none = new PrintWriter(Writer.nullWriter());
        RestoreText text =
                new RestoreText(none, none, AwsSettings.of("log", "b").withRegion("eu-west-1"));

        assertThat(text.tidemark("restore", "log", "--key", "it's $HOME"))
                .isEqualTo("tidemark restore --table log --bucket b --region eu-west-1 --key 'it'\\''s $HOME'");
    }

    @Test
    void fileGetsItsNameAtTheEndAndHasNothingOfAKilledRun() throws IOException {
        Path path = folder.resolve("p.jsonl");
        Files.writeString(folder.resolve("p.jsonl.incomplete"), "a long line of a killed run\n");

        try (TopicRestoreFile file = TopicRestoreFile.create(path)) {
            file.write("a\nb\n".getBytes(StandardCharsets.UTF_8));
            assertThat(path).doesNotExist();
            file.complete();
            assertThat(file.lines()).isEqualTo(2);
        }

        assertThat(path).hasContent("a\nb\n");
        assertThat(folder.toFile().list()).containsExactly("p.jsonl");
    }

    @Test
    void fileThatExistsOrAppearsMeanwhileIsNotReplaced() throws IOException {
        Path path = folder.resolve("p.jsonl");
        try (TopicRestoreFile file = TopicRestoreFile.create(path)) {
            file.write('\n');
            Files.writeString(path, "mine");
            assertThatThrownBy(file::complete).isInstanceOf(FileAlreadyExistsException.class);
        }

        assertThatThrownBy(() -> TopicRestoreFile.create(path)).hasMessageContaining("will not be overwritten");

        assertThat(path).hasContent("mine");
        assertThat(folder.resolve("p.jsonl.incomplete")).hasSize(1);
    }
}
