package io.tidemark.server;

import io.tidemark.cli.Main;

/** A main class that runs {@code tidemark audit}. */
public final class AuditCommand {
    private AuditCommand() {}

    public static void main(String[] arguments) {
        Main.forward("audit", arguments);
    }
}
