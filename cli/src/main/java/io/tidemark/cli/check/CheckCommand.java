package io.tidemark.cli.check;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.input.DurationConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code tidemark check}. It runs the {@link Checks}, and prints a line for each as soon as it ends. */
@Command(
        name = "check",
        description = "test whether a deployment works",
        footer = {
            "Tests each Lambda function behind the API, and each behavior of API Gateway that"
                    + " Tidemark relies on."
                    + " It also works with a server. Each check runs twice, and the time in the FIRST column"
                    + " includes any cold start. Some checks, such as"
                    + " \"transaction\", make several calls. The check \"value\" writes to the route"
                    + " /values with gzip, a key and a timestamp, and"
                    + " tries a write that must be rejected. The last lines list what was not tested.",
            "",
            "The command writes about 9 MB to a topic whose name begins with tidemark-check-, and"
                    + " deletes that topic when it ends, even after Ctrl-C."
                    + " A transactional id of the same name expires after seven days."
                    + " The --function must be listed in the Terraform module's subscriber_functions, and must accept"
                    + " the value {\"tidemark_check\":true}.",
            "",
            "The command skips checks that you do not have permission to run, and creates its"
                    + " topic only if you can also delete it. On a server, it needs permissions for the"
                    + " topics and transactional ids that begin with tidemark-check-, and for the group"
                    + " tidemark-check. --function requires ALTER on the cluster.",
            "",
            "Status 403 normally means a missing permission, so the check is skipped. It"
                    + " counts as a failure if API Gateway rejects every path that contains a"
                    + " colon, or if a simpler request to the same route succeeded, as when a firewall"
                    + " blocks only binary bodies.",
            "",
            "The exit status is 1 if a check failed. It is also 1 if the command had to skip"
                    + " creating its topic, its first write, or a check that you requested.",
            "",
            "  tidemark check --url https://abc123.execute-api.eu-central-1.amazonaws.com --maintenance"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CheckCommand implements Callable<Integer> {
    private static final String ROW = "%-16s  %-7s  %9s  %9s";

    @Spec
    CommandSpec spec;

    @Option(names = "--maintenance", description = "also wait until scheduled retention has deleted a record")
    boolean maintenance;

    @Option(
            names = "--function",
            paramLabel = "ARN",
            description =
                    "also deliver one record to this function through a subscription. For a server, specify a URL")
    Optional<String> function = Optional.empty();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = Wait.class,
            description = "how long to wait for maintenance and for --function; implies --maintenance (default: 5m)")
    Optional<Duration> wait = Optional.empty();

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    private final ScratchTopic topic = new ScratchTopic();
    private final Map<String, Result> results = new HashMap<>();
    private Optional<ApiClient> api = Optional.empty();

    private enum Result {
        OK,
        FAILED,
        SKIPPED
    }

    static final class Wait extends DurationConverter {
        Wait() {
            super(
                    Optional.empty(),
                    Duration.ofSeconds(1),
                    Duration.ofDays(1),
                    "is not a time from 1s to 1d, such as 15m");
        }
    }

    @Override
    public Integer call() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "clean-up"));
        boolean isClean;
        try {
            runAll();
        } finally {
            isClean = cleanUp(Duration.ofMinutes(1));
        }
        summarize();
        if (count(Result.FAILED) > 0) {
            return ExitCode.SOFTWARE;
        }
        requireEnough();
        return isClean ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void summarize() {
        if (function.isEmpty()) {
            listing.summarize("Not tested: subscriptions. Add --function ARN.");
        }
        if (!checksMaintenance()) {
            listing.summarize("Not tested: maintenance. Add --maintenance.");
        }
        listing.summarize("Not tested: long polling, queue functions, Iceberg tables and the Kafka API.");
        listing.summarize(count(Result.OK) + " passed, " + count(Result.FAILED) + " failed, " + count(Result.SKIPPED)
                + " skipped.");
    }

    /** Status 0 would hide wrong credentials and a firewall, for which API Gateway also answers 403. */
    private void requireEnough() {
        for (String name : Checks.REQUIRED) {
            if (results.get(name) == Result.SKIPPED) {
                throw new CommandFailure(
                        "Too many checks were skipped. Use credentials that have permission to run the check \"" + name
                                + "\". If yours do, a gateway or a firewall is blocking its requests.");
            }
        }
    }

    private boolean checksMaintenance() {
        return maintenance || wait.isPresent();
    }

    private void runAll() {
        listing.note(ROW.formatted("CHECK", "RESULT", "FIRST", "LATER"));
        run(Checks.connection(this::connect), 2);
        if (api.isEmpty() || count(Result.FAILED) > 0) {
            return;
        }
        Probes probes = new Probes(api.get(), topic);
        Checks.of(probes).forEach(check -> run(check, 2));
        Duration limit = wait.orElse(Duration.ofMinutes(5));
        function.ifPresent(target -> run(Checks.subscription(probes, target, limit), 1));
        if (checksMaintenance()) {
            run(Checks.maintenance(probes, limit), 1);
        }
    }

    private void connect() {
        ApiClient client = api.orElseGet(connection::connect);
        api = Optional.of(client);
        client.json(ApiCall.get(""));
    }

    private void run(Check check, int times) {
        List<Long> millis = new ArrayList<>();
        Optional<String> unmet = check.needs().stream()
                .filter(need -> results.get(need) != Result.OK)
                .findFirst();
        if (unmet.isPresent()) {
            report(check, Result.SKIPPED, millis, List.of("It depends on the check \"" + unmet.get() + "\"."));
            return;
        }
        try {
            while (millis.size() < times) {
                long startNanos = System.nanoTime();
                check.calls().run();
                millis.add(Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
            }
            report(check, Result.OK, millis, List.of());
        } catch (Probes.Skipped e) {
            report(check, Result.SKIPPED, millis, List.of(String.valueOf(e.getMessage())));
        } catch (CommandFailure e) {
            if (Check.isDenied(e)) {
                report(check, Result.SKIPPED, millis, List.of("Permission denied. " + e.getMessage()));
            } else {
                report(check, Result.FAILED, millis, List.of(String.valueOf(e.getMessage()), check.explain(e)));
            }
        }
    }

    /** @param notes what happened, and then perhaps the advice */
    private void report(Check check, Result result, List<Long> millis, List<String> notes) {
        if (topic.isOver()) {
            // Ctrl-C has deleted the topic, which fails the remaining checks.
            return;
        }
        results.put(check.name(), result);
        String word = result.name().toLowerCase(Locale.ROOT);
        if (listing.isTable()) {
            listing.say(ROW.formatted(check.name(), word, shown(millis, 0), shown(millis, 1))
                    .stripTrailing());
            notes.forEach(note -> listing.say("    " + note));
            return;
        }
        ObjectNode row =
                JsonNodeFactory.instance.objectNode().put("check", check.name()).put("result", word);
        for (int i = 0; i < millis.size(); i++) {
            row.put(i == 0 ? "first_ms" : "later_ms", millis.get(i));
        }
        for (int i = 0; i < notes.size(); i++) {
            row.put(i == 0 ? "message" : "advice", notes.get(i));
        }
        listing.printTrees(List.of(row));
    }

    private static String shown(List<Long> millis, int index) {
        return index < millis.size() ? millis.get(index) + " ms" : "";
    }

    private int count(Result result) {
        return Collections.frequency(results.values(), result);
    }

    private void stop() {
        if (!topic.isOver()) {
            spec.commandLine().getErr().println("tidemark: stopped; deleting the topic " + topic.name());
            cleanUp(Duration.ofSeconds(15));
        }
    }

    /** Returns whether nothing is left. */
    private boolean cleanUp(Duration limit) {
        Optional<String> problem = topic.delete(limit);
        problem.ifPresent(text -> spec.commandLine().getErr().println("tidemark: " + Terminal.safe(text)));
        return problem.isEmpty();
    }
}
