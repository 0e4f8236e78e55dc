package io.tidemark.server.page;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests a search on the page that takes several requests. A script in the browser decides the fate of the later ones. */
class LargeSearchPageIT extends PageWithLogins {
    private static final String STATUS = "#panel-0 [role=status]";
    private static final String CAPTION = ".timeline [role=status]";
    private static final int RECORDS = 100;

    /** {@code fates} has a list for the table and one for the count. {@code scale} makes the topic seem larger. */
    private static final String GATEWAY = """
        (send => {
          Object.assign(window, { fates: { read: [], histogram: [] }, plans: [], scale: 1, held: [], searched: {} });
          window.fetch = async (url, options) => {
            const request = url + (options.body ?? '');
            const route = /read|histogram/.exec(url)?.[0];
            if (/split_bytes/.test(request)) {
              const plan = await (await send(url, options)).json();
              plans.push(route);
              return Response.json({ ...plan, splits: plan.splits.map((split) => ({ ...split, bytes: split.bytes * scale })) });
            }
            const fate = /page_token/.test(request) && fates[route].shift();
            if (fate === 'hold') await new Promise((go) => held.push(go));
            if (fate === 'refuse') throw new TypeError('Failed to fetch');
            if (fate === 'cut') return new Response(new ReadableStream({ pull: (body) => body.error(new TypeError('cut')) }));
            if (fate === 'own') return Response.json({ error_code: 50000, message: 'A fault of Tidemark.' }, { status: 500 });
            if (fate > 0) return Response.json({ message: `Gateway ${fate}` }, { status: fate });
            const response = await send(url, options);
            searched[route] ??= (await response.clone().json()).read_bytes;
            return response;
          };
        })(window.fetch)""";

    private String topic;

    @BeforeAll
    void writeMoreThanOneRequestSearches() {
        topic = newTopic("large", 1);
        for (int i = 0; i < RECORDS; i++) {
            write(topic, i % 10 == 0 ? "needle" : "hay " + "x".repeat(999_000));
        }
    }

    @Test
    void searchSaysHowMuchIsLeftUntilItEnds() throws IOException {
        openWith("fates = { read: ['hold'], histogram: ['hold'] }");

        user.fill("Search", "needle");

        assertThat(leftMegabytes(".remainder") + searchedMegabytes("read")).isBetween(85.0, 100.0);
        assertThat(leftMegabytes(".legend") + searchedMegabytes("histogram")).isBetween(85.0, 100.0);
        user.looksAt("left");
        browser.await("held.length === 2");
        browser.run("held.forEach((go) => go())");
        seesAllMatches();
        assertThat(user.texts(".remainder, .legend")).isEmpty();
        assertThat(browser.run("plans.sort().join()").asText()).isEqualTo("histogram,read");
    }

    @Test
    @Nightly
    void largeSearchOffersACommandInWhichTheTextStaysText() throws IOException, InterruptedException {
        String text = "-it's $(echo run) `echo run` <u>!</u>; \\";
        openWith("fates = { read: ['hold'], histogram: ['hold'] }; scale = 3700");

        user.fill("Search", text);

        assertThat(user.sees(".remainder", "with parallel requests")).containsPattern("About \\d+ GB left");
        user.looksAt("large-search");
        assertThat(wordsOf(browser.text(".remainder code")))
                .containsExactly(
                        "read",
                        "--url=" + secure.server().url(),
                        "--user=" + ADMIN,
                        "--grep=" + text,
                        "--newest",
                        "--",
                        topic);
        user.fill("Search", "hay");
        ConditionWaiter.until(() -> user.texts(".remainder code"), List::isEmpty);
    }

    @Test
    @Nightly
    void searchGoesOnAfterEachTemporaryError() {
        openWith("fates = { read: [429, 'cut', 502, 500], histogram: [503, 504, 'refuse'] }");

        user.fill("Search", "needle");

        seesAllMatches();
        assertThat(browser.run("[...fates.read, ...fates.histogram]")).isEmpty();
    }

    @Test
    @Nightly
    void outageOfAMinuteEndsTheSearchAndAClickGoesOnWithoutAGap() throws IOException {
        openWith("fates = { read: Array(1000).fill(503), histogram: Array(1000).fill(503) }");
        user.fill("Search", "needle");
        user.sees(STATUS, "Gateway 503. Retrying…");
        user.sees(".legend", "Gateway 503. Retrying…");
        user.looksAt("trying-again");

        browser.run("(now => { performance.now = () => now() + 60_000; })(performance.now.bind(performance))");

        user.sees(".legend", "Counting failed. Gateway 503");
        ConditionWaiter.until(() -> browser.text(STATUS), "Gateway 503"::equals);
        browser.run("fates = { read: [], histogram: [] }");
        user.click("Try again");
        user.click("Continue counting");
        seesAllMatches();
    }

    @Test
    @Nightly
    void faultOfTidemarkIsShownAtOnce() {
        openWith("fates.read = ['own']");

        user.fill("Search", "needle");

        assertThat(user.sees(STATUS, "A fault of Tidemark.")).isEqualTo("A fault of Tidemark.");
        assertThat(user.buttons()).doesNotContain("Try again");
    }

    private void openWith(String settings) {
        open(ADMIN, "topics/" + topic + "?search=nothing+at+first");
        user.sees(STATUS, "No records found.");
        ConditionWaiter.until(() -> browser.text(CAPTION), caption -> caption.startsWith("0 matching records"));
        browser.run(GATEWAY);
        browser.run(settings);
    }

    private double leftMegabytes(String selector) {
        return Double.parseDouble(user.sees(selector, "MB left to").replaceAll(".*About (\\S+) MB.*", "$1"));
    }

    private double searchedMegabytes(String route) {
        return browser.run("searched." + route).asDouble() / 1e6;
    }

    private void seesAllMatches() {
        user.sees(STATUS, "10 matching records, newest first");
        ConditionWaiter.until(() -> browser.text(CAPTION), caption -> caption.startsWith("10 matching records"));
        assertThat(String.join(" ", user.texts(".records .offset"))).isEqualTo("90 80 70 60 50 40 30 20 10 0");
    }

    /** Returns the arguments that a shell gives to the command. */
    private static List<String> wordsOf(String command) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("bash", "-c", "tidemark() { printf '%s\\n' \"$@\"; }; " + command).start();
        String printed = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).isZero();
        return printed.lines().toList();
    }
}
