package io.tidemark.server;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * Runs all commands in a documentation page, such as README.md, with the script {@code docs/session.sh}. The script
 * compares their output with the output shown in the page.
 */
public final class DocumentationCommands {
    private DocumentationCommands() {}

    /**
     * The result of {@code docs/session.sh}.
     *
     * @param status exit code; 0 if every command printed the documented output
     */
    public record SessionResult(int status, String output) {}

    /**
     * Runs the example commands of a Markdown file against a server.
     *
     * @param page path of the file, relative to the project root
     */
    public static SessionResult run(String page, URI server) throws IOException, InterruptedException {
        Process script = new ProcessBuilder("sh", "../docs/session.sh", page, server + "/v3/clusters/local")
                .redirectErrorStream(true)
                .start();
        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new SessionResult(script.waitFor(), output);
    }
}
