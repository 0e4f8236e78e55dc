package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ManageCommandsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @Test
    void topicIsCreatedConfiguredAndDeleted() {
        run("topics create orders --partitions 2 retention.ms=-1 segment.ms=60000");
        assertThat(result("topics create orders").err()).contains("exists");
        run("topics configure orders max.message.bytes=5000 --reset segment.ms --partitions 3");

        assertThat(run("topics --format table"))
                .containsPattern("TOPIC +PARTITIONS\n")
                .containsPattern("orders +3\n");
        assertThat(run("topics list")).contains("\"topic_name\":\"orders\"");
        assertThat(run("topics describe orders --format table"))
                .containsPattern("\n2 +0 +0 +0 +0\n")
                .containsPattern("retention.ms +-1")
                .containsPattern("max.message.bytes +5000")
                .doesNotContain("segment.ms");
        assertThat(result("topics configure orders retention.ms=soon").err()).contains("retention.ms");

        run("topics delete orders");
        assertThat(run("topics")).doesNotContain("orders");
    }

    @Test
    void groupIsMovedToATimeAndDeleted() {
        writeThreeDays("sales");

        assertThat(run("groups seek a/b sales --to 2026-05-21 --zone UTC")).contains("\"offset\":1");
        assertThat(run("groups lag a/b --format table")).containsPattern("sales +0 +1 +3 +2");
        assertThat(run("groups seek a/b sales --to latest")).contains("\"offset\":3");
        assertThat(run("groups seek a/b sales --to earliest")).contains("\"offset\":0");
        assertThat(run("groups --format table")).containsPattern("STATE +CONSUMERS\n");
        assertThat(run("groups describe a/b --format table")).containsPattern("a/b +EMPTY");
        assertThat(run("groups")).contains("a/b");

        run("groups delete a/b");
        assertThat(run("groups list")).doesNotContain("a/b");
        assertThat(result("groups delete a/b").status()).isEqualTo(1);
    }

    @Test
    void subscriptionKeepsItsOtherSettingsAndIsMovedToATime() {
        writeThreeDays("bills");
        run("subscriptions create bills mail --function " + SERVER.url() + "/nothing --start latest --tries 7");
        run("subscriptions pause bills mail");

        run("subscriptions configure bills mail --batch-size 5");
        run("subscriptions seek bills mail --to 2026-05-22 --zone UTC");

        assertThat(run("subscriptions describe bills mail"))
                .contains("\"batch_size\":5", "\"tries\":7", "\"next_offset\":2");
        assertThat(run("subscriptions --format table")).containsPattern("bills +mail +PAUSED +1 ");
        run("subscriptions seek bills mail --to latest");
        run("subscriptions resume bills mail");
        assertThat(run("subscriptions lag bills mail")).contains("\"lag\":0").doesNotContain("PAUSED");
        run("subscriptions delete bills mail");
        assertThat(run("subscriptions list bills")).isEmpty();
    }

    private static void writeThreeDays(String topic) {
        run("topics create " + topic + " retention.ms=-1");
        IntStream.range(20, 23).forEach(day -> run("write " + topic + " x --zone UTC --time 2026-05-" + day));
    }

    private static String run(String line) {
        CommandResult result = result(line);
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
        return result.out();
    }

    private static CommandResult result(String line) {
        String[] words = (line + " --url " + SERVER.url()).split(" ", -1);
        return CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));
    }
}
