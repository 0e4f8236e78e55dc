package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.apply.ApplyPlan;
import io.tidemark.api.apply.ClusterApi;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Terminal;
import io.tidemark.common.ErrorName;
import io.tidemark.concurrent.DaemonThreadFactory;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code tidemark apply}. */
@Command(
        name = "apply",
        description = "create and update the topics, subscriptions and queues that a file declares",
        footer = {
            "The command never deletes anything, and keeps any setting that the file omits. Example file:",
            "  {\"topics\": {\"orders\": {\"partitions\": 6, \"queues\": {\"packers\": {\"start\": \"earliest\"}}}}}"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ApplyCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "the declaration as JSON, or - for standard input")
    String file;

    @Option(names = "--dry-run", description = "validate the file and show the differences, without changing anything")
    boolean isDryRun;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        Consumer<String> print = line -> Output.of(spec).println(Terminal.safe(line));
        Consumer<String> note = line -> spec.commandLine().getErr().println(Terminal.safe(line));
        Executor threads = Executors.newCachedThreadPool(new DaemonThreadFactory("apply"));
        try {
            JsonNode declaration = StrictJsonMapper.readNamed("The declaration", read());
            ApplyPlan plan = ApplyPlan.of(
                    declaration, routesOf(connection.connect()), ApplyCommand::refusal, Clock.systemUTC(), threads);
            plan.leftovers(threads).forEach(note);
            if (plan.changes().isEmpty()) {
                note.accept("Nothing differs.");
            } else if (isDryRun) {
                plan.changes().forEach(print);
                note.accept("Nothing was changed, because of --dry-run.");
            } else {
                plan.run(print);
            }
        } catch (HttpErrorException e) {
            throw new CommandFailure(e.problem().message());
        }
    }

    private String read() {
        try (InputStream input = file.equals("-") ? System.in : new FileInputStream(file)) {
            byte[] bytes = input.readNBytes(HttpLimits.MAX_CARRIED_BYTES + 1);
            Optional<String> text = StrictUtf8Codec.decode(bytes);
            if (text.isEmpty() || bytes.length > HttpLimits.MAX_CARRIED_BYTES) {
                throw new CommandFailure(file + " must be JSON in UTF-8, and at most 6 MB in size.");
            }
            return text.get();
        } catch (IOException e) {
            throw new CommandFailure("The declaration cannot be read: " + e.getMessage());
        }
    }

    /** No route says which functions a host may call, so this checks only the form. */
    private static Optional<String> refusal(String function) {
        if (function.startsWith("arn:")
                || SubscriberInvocationConfig.refuseUnlessUrl(function).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("function must be the ARN of a Lambda function, or a URL for a local server.");
    }

    private static ClusterApi routesOf(ApiClient api) {
        return (method, path, body) -> {
            ApiCall call = method.equals("GET") ? ApiCall.get(path) : ApiCall.json(method, path, body);
            // After a lost answer, these two would be refused the second time.
            boolean isOnce = (method.equals("PATCH") || path.equals("/topics")) && !body.has("validate_only");
            try {
                return api.json(isOnce ? call : call.repeatable());
            } catch (CommandFailure e) {
                int status = e instanceof ApiRefusal refusal && (!refusal.isFromGateway() || refusal.status() == 403)
                        ? refusal.status()
                        : 502;
                var failure = new HttpErrorException(new HttpError(status, String.valueOf(e.getMessage())));
                if (e instanceof ApiRefusal refusal && refusal.is(ErrorName.CONSENT_NEEDED)) {
                    throw failure.named(ErrorName.CONSENT_NEEDED);
                }
                throw failure;
            }
        };
    }
}
