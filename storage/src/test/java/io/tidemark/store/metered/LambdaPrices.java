package io.tidemark.store.metered;

import java.time.Duration;

/** The prices of docs/reference/prices.md that {@link ListPrices} lacks, because no process can count them. In US dollars. */
public final class LambdaPrices {
    public static final double API_REQUEST = 1.00 / 1e6;
    public static final double SCHEDULED_CALL = 1.00 / 1e6;
    public static final double LOGGED_BYTE = 0.50 / (1 << 30);
    public static final double ALARM_PER_MONTH = 0.10;

    private static final double RUN = 0.20 / 1e6;
    private static final double GIGABYTE_SECOND = 0.0000133334;

    private LambdaPrices() {}

    /** Returns the price of one invocation of a function. */
    public static double run(int memoryMb, Duration time) {
        return RUN + GIGABYTE_SECOND * memoryMb / 1_024 * time.toMillis() / 1_000;
    }
}
