package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.cli.CommandResult;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RedriveCommandsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private final AtomicInteger status = new AtomicInteger(204);
    private HttpServer function;
    private String option;

    @BeforeEach
    void start() throws IOException {
        function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        function.start();
        option = " --function http://127.0.0.1:" + function.getAddress().getPort() + "/";
    }

    @AfterEach
    void stop() {
        function.stop(0);
    }

    @Test
    void redriveOfAQueueNamesTheOpenDeadLettersAndASecondHasNothingToSend() {
        run("write jobs tea");
        run("queues create jobs packers --start earliest");
        run("queues receive jobs packers --then reject");
        await("queues describe jobs packers", "\"dead_letters\":1");
        run("queues set-function jobs packers" + option);

        assertThat(run("queues redrive jobs packers"))
                .startsWith("Checking dlq.packers")
                .contains("remain available in the queue packers of dlq.packers");
        await("queues describe jobs packers", "\"redrive_lag\":0");
        assertThat(run("queues redrive jobs packers"))
                .startsWith("Nothing to send")
                .contains("dlq.packers")
                .doesNotContain("seek");
    }

    @Test
    void redriveChecksOnlyTheDeadLetterTopicOfItsOwnQueue() {
        for (String topic : List.of("cups", "pots")) {
            run("write " + topic + " tea");
            run("queues create " + topic + " washers --start earliest");
        }
        run("queues receive pots washers --then reject");
        await("queues describe pots washers", "\"dead_letters\":1");
        run("queues set-function cups washers" + option);

        assertThat(run("queues redrive cups washers"))
                .contains("dlq.washers")
                .doesNotContain("dlq.washers.pots", "Sending");
        assertThat(run("queues describe cups washers")).contains("\"dead_letters\":0");
    }

    @Test
    void secondRedriveOfASubscriptionHasNothingToSend() {
        status.set(500);
        run("write mails tea");
        run("subscriptions create mails s --start earliest --tries 1" + option);
        await("read mails.s.dead", "tea");
        status.set(204);
        assertThat(run("subscriptions describe mails s --format table")).contains("not been redriven yet: 1");

        assertThat(run("subscriptions redrive mails s")).startsWith("Sending");
        await("subscriptions describe mails s", "\"pending_dead_letters\":0");
        assertThat(run("subscriptions redrive mails s")).startsWith("Nothing to send");
    }

    private static void await(String line, String text) {
        ConditionWaiter.until(() -> run(line), out -> out.contains(text));
    }

    private static String run(String line) {
        String[] words = (line + " --url " + SERVER.url()).split(" ", -1);
        CommandResult result = CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
        return result.out();
    }
}
