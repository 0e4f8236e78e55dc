package io.tidemark.api;

import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.store.aws.AwsSettings.AwsCallLimits;
import java.time.Duration;

/** The environment variables that limit calls to DynamoDB and S3. Functions, the server and the audit read them. */
public final class StoreLimitVariables {
    private static final String ATTEMPT_MS = "TIDEMARK_STORE_ATTEMPT_MS";
    private static final String CALL_MS = "TIDEMARK_STORE_CALL_MS";
    private static final String ATTEMPTS = "TIDEMARK_STORE_ATTEMPTS";
    private static final String WRITE_UNITS = "TIDEMARK_TABLE_WRITE_UNITS";
    private static final String READ_UNITS = "TIDEMARK_TABLE_READ_UNITS";

    private static final int MIN_TIME_MS = 100;
    private static final int MAX_ATTEMPT_MS = 20_000;
    private static final int MAX_CALL_MS = 60_000;
    private static final int MAX_ATTEMPTS = 10;
    private static final int MAX_UNITS = 10_000_000;

    private StoreLimitVariables() {}

    /** @throws IllegalArgumentException if a variable is wrong; the message names it and the allowed values */
    public static AwsCallLimits read(EnvironmentVariables variables) {
        AwsCallLimits defaults = AwsCallLimits.DEFAULT;
        int attempt = variables.number(ATTEMPT_MS, MIN_TIME_MS, MAX_ATTEMPT_MS, (int)
                defaults.attempt().toMillis());
        int defaultCall = Math.max(attempt, (int) defaults.call().toMillis());
        int call = variables.number(CALL_MS, attempt, MAX_CALL_MS, defaultCall);
        int connect = Math.min(attempt, (int) defaults.connect().toMillis());
        return new AwsCallLimits(
                Duration.ofMillis(connect),
                Duration.ofMillis(attempt),
                Duration.ofMillis(call),
                variables.number(ATTEMPTS, 1, MAX_ATTEMPTS, defaults.attempts()),
                defaults.calls());
    }

    /** Returns the settings with the table's fixed capacity, if the variables name one. Throws like {@link #read}. */
    public static MaintenanceSettings withCapacity(MaintenanceSettings settings, EnvironmentVariables variables) {
        return settings.withCapacity(
                variables.number(WRITE_UNITS, 1, MAX_UNITS, 0), variables.number(READ_UNITS, 1, MAX_UNITS, 0));
    }
}
