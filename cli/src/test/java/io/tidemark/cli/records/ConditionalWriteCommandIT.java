package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests {@code write --if-end}. */
@Isolated // replaces standard input
class ConditionalWriteCommandIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @Test
    void secondWriteWithTheSameOffsetEndsWithStatusThree() {
        assertThat(run("write names ann --if-end 0").out())
                .isEqualTo("Created the topic names.\nWrote 1 record to names. The next offset in partition 0 is 1.\n");

        assertThat(run("write names bob --if-end 0"))
                .isEqualTo(new CommandResult(
                        3,
                        "",
                        "tidemark: Nothing was stored: partition 0 has a newer record at offset 0. Read the new records,"
                                + " and retry the write if it still applies.\n"));
        assertThat(run("write names bob --if-end 1").status()).isZero();
        assertThat(values("names")).containsExactly("ann", "bob");
    }

    @Test
    void withSameKeyOnlyTheKeysOfAllLinesCount() {
        run("write accounts 50 --key ann");

        assertThat(lines("bob:1\neve:2\n", "write accounts -K : --if-end 0 --same-key")
                        .out())
                .isEqualTo("Wrote 2 records to accounts. The next offset in partition 0 is 3.\n");
        assertThat(lines("joe:3\nann:4\n", "write accounts -K : --if-end 0 --same-key")
                        .status())
                .isEqualTo(3);
        assertThat(values("accounts")).containsExactly("50", "1", "2");
    }

    @Test
    void inputThatIsNotOneValidBatchStoresNothing() {
        run("topics create small --partitions=1 max.message.bytes=200");

        assertThat(List.of(
                        lines("a:1\nb\n", "write small -K : --if-end 0"),
                        lines("x\n".repeat(1_001), "write small --if-end 0"),
                        lines("x\n".repeat(100), "write small --if-end 0"),
                        lines("", "write small --if-end 0"),
                        run("write small x --if-end 0 --same-key"),
                        run("write small x --if-end 5")))
                .allMatch(result -> result.status() == 1)
                .extracting(CommandResult::err)
                .satisfiesExactly(
                        error -> assertThat(error).contains("line 2 does not contain the separator"),
                        error -> assertThat(error).contains("is limited to 1000 records"),
                        error -> assertThat(error).contains("Nothing was stored", "max.message.bytes is 200"),
                        error -> assertThat(error).contains("no record to write"),
                        error -> assertThat(error).contains("each record needs a key"),
                        error -> assertThat(error).contains("ends at offset 0"));
        assertThat(values("small")).isEmpty();
    }

    @Test
    void offsetBelowTheStartIsRefusedWithTheOffsetThatWorks() {
        lines("a:1\nb:2\nc:3\n", "write trimmed -K :");
        run("topics trim trimmed --offset=2 --yes");

        CommandResult refused = run("write trimmed 4 --key d --if-end 0 --same-key");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("To ignore them", "--if-end 2 in the CLI, and 1 in a client");
        assertThat(run("write trimmed 4 --key d --if-end 2 --same-key").status())
                .isZero();
        assertThat(run("write trimmed 5 --key c --if-end 2 --same-key").status())
                .isEqualTo(3);
    }

    @Test
    void offsetAboveZeroCreatesNoTopic() {
        assertThat(run("write typo x --if-end 1").err()).contains("There is no topic typo");
        assertThat(run("topics").out()).doesNotContain("typo");
    }

    @Test
    void wrongOptionsEndWithStatusTwo() {
        assertThat(run("write t x --same-key").status()).isEqualTo(2);
        assertThat(run("write t x --if-end=-1").status()).isEqualTo(2);
    }

    @Test
    @Exhaustive
    void commandGoesOnAfterAnUnfinishedCheck() {
        lines(("x".repeat(900_000) + "\n").repeat(80), "write long --key bob");

        assertThat(run("write long 1 --key ann --if-end 0 --same-key").out()).endsWith("partition 0 is 81.\n");
        assertThat(run("write long 2 --key ann --if-end 0 --same-key").err()).contains("record at offset 80");
    }

    private static List<String> values(String topic) {
        return run("read " + topic + " --format value").out().lines().toList();
    }

    private static CommandResult lines(String input, String command) {
        return CommandResult.withInput(input.getBytes(UTF_8), () -> run(command));
    }

    private static CommandResult run(String command) {
        List<String> words = List.of(command.split(" "));
        return CommandResult.of(
                words.get(0),
                Stream.concat(words.stream().skip(1), Stream.of("--url=" + SERVER.url()))
                        .toArray(String[]::new));
    }
}
