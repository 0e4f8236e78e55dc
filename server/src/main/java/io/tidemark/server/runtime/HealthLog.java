package io.tidemark.server.runtime;

/** The logger of the lines that the alarms of the Terraform module count. In JSON, they appear at every log level. */
public final class HealthLog {
    public static final String NAME = "io.tidemark.server.health";

    private HealthLog() {}
}
