package io.tidemark.cli.page;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark page}. It returns when the page is ready, whose threads then go on. */
@Command(
        name = "page",
        description = "serve the web UI on this machine, for a deployment without a server",
        footer = {
            "The web UI uses your credentials. Do not share the printed URL, because its token"
                    + " gives access to them.",
            "",
            "  tidemark page --url https://abc123.execute-api.eu-central-1.amazonaws.com"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class PageCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Option(
            names = "--port",
            paramLabel = "N",
            description = "the port to listen on at 127.0.0.1 (default: a free port)")
    int port;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        if (port < 0 || port > 65_535) {
            throw new ParameterException(spec.commandLine(), "--port must be from 0 to 65535, not " + port);
        }
        ApiClient api = connection.connect();
        try {
            spec.commandLine()
                    .getOut()
                    .println(
                            "The page is ready at " + PageRelay.start(api, port).address());
        } catch (IOException e) {
            throw new CommandFailure(
                    "The port " + port + " cannot be opened: " + e.getMessage() + ". Omit --port to use a free port.");
        }
    }
}
