package io.tidemark.server;

/** A main class that runs {@code tidemark audit}. */
public final class AuditCommand {
    private AuditCommand() {}

    public static void main(String[] arguments) {
        CommandRunner.load().run("audit", arguments);
    }
}
