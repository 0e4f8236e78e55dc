package io.tidemark.server.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.route.RouteTable;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Uses the page of {@code tidemark page}, for an API that has only the routes of the functions. */
class PageWithoutServerIT extends PageWithLogins {
    @AutoClose
    private final TidemarkServer functions = TidemarkServer.start();

    @AutoClose
    private final UnreliableProxy gateway = new UnreliableProxy(functions.url().toString(), _ -> Fate.FORWARD);

    private final String address;

    PageWithoutServerIT() throws IOException {
        gateway.refuse(404, request -> {
            String[] words = request.split("[ ?]", -1);
            return RouteMatch.of(RouteTable.ON_LAMBDA, words[0], words[1]) instanceof RouteMatch.Missing;
        });
        address = run("page").replace("The page is ready at ", "").strip();
    }

    @Test
    void pageHidesWhatOnlyAServerHasAndListsSubscriptions() throws IOException {
        run("write", "orders", "tea");
        run("subscriptions", "create", "orders", "billing", "--function=" + functions.url() + "/healthz");

        browser.open(URI.create(address + "#/subscriptions"), 1366, 860);

        user.sees("main", "billing orders");
        assertThat(user.texts("nav a")).containsExactly("Topics", "Subscriptions", "Queues", "Schemas", "Tables");
        user.click("orders");
        user.sees("#panel-0", "tea");
        user.looksAt("without-server");
    }

    @Test
    void linkHasNoTokenAndWorksOnlyInThisBrowser() {
        run("write", "shared", "tea");
        browser.open(URI.create(address + "#/topics/shared"), 1366, 860);
        String link = browser.run("location.href").asText();
        assertThat(link).endsWith("/?token#/topics/shared");

        browser.open(URI.create(link), 1366, 860);
        user.sees("#panel-0", "tea");
        browser.forgetLogins();
        browser.open(URI.create(link), 1366, 860);

        user.sees("main", "The token is missing or no longer valid");
    }

    @Test
    @Nightly
    void liveViewPollsAndGoesOnAfterAnOutage() {
        run("write", "live", "old");
        browser.open(URI.create(address + "#/topics/live"), 1366, 860);
        user.click("Follow live");
        user.sees("main", "Waiting for new records");

        run("write", "live", "first");
        user.sees("main", "1 new record");
        gateway.rewriteAnswers(answer -> answer.contains("KafkaRecordPage") ? "cut" : answer);
        user.sees("main", "The connection is lost");
        run("write", "live", "second");
        gateway.rewriteAnswers(answer -> answer);

        assertThat(user.sees("#panel-0", "2 new records"))
                .contains("first", "second")
                .doesNotContain("old");
    }

    @Test
    @Nightly
    void recordsAreShownAlthoughDamageFailsTheLookupOfTheNewestTime() throws IOException {
        run("write", "damaged", "sound");
        try (UnreliableProxy api = new UnreliableProxy(gateway.url(), _ -> Fate.FORWARD)) {
            api.refuse(500, "The batch at offset 1 is damaged", request -> request.contains("offsets:list"));

            openThrough(api, "#/topics/damaged");

            user.sees("main", "1 partition");
            user.sees("#panel-0", "sound");
        }
    }

    @Test
    @Nightly
    void writeWhoseAnswerTheGatewayLosesIsStoredOnce() throws IOException {
        run("topics", "create", "once", "--partitions=6");
        AtomicBoolean losesAnswer = new AtomicBoolean();
        try (UnreliableProxy api =
                new UnreliableProxy(gateway.url(), _ -> losesAnswer.get() ? Fate.LOSE_ANSWER : Fate.FORWARD)) {
            openThrough(api, "#/topics/once?tab=write");
            user.fill("Value", "tea");
            losesAnswer.set(true);
            user.click("Write record");
            user.sees(".write [role=alert]", "You can try again");
            losesAnswer.set(false);

            user.click("Write record");

            user.sees(".write [role=status]", "by the earlier attempt");
            user.sees(".timeline", "1 record");
        }
    }

    private void openThrough(UnreliableProxy api, String view) {
        String ready = CommandResult.of("page", "--url=" + api.url()).out();
        browser.open(URI.create(ready.replace("The page is ready at ", "").strip() + view), 1366, 860);
    }

    private String run(String command, String... arguments) {
        CommandResult result = CommandResult.of(
                command,
                Stream.concat(Stream.of(arguments), Stream.of("--url=" + gateway.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }
}
