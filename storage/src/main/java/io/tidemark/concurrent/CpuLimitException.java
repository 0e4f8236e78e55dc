package io.tidemark.concurrent;

/** Refuses a request whose {@link CpuBudget} is used up. The message is for the client. */
public final class CpuLimitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isBusy;

    private CpuLimitException(String message, boolean isBusy) {
        super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.isBusy = isBusy;
    }

    static CpuLimitException exceeded(String advice) {
        return new CpuLimitException(
                "The request needs more than " + CpuLimit.MAX.toSeconds() + " seconds of CPU time. " + advice, false);
    }

    public static CpuLimitException busy() {
        return new CpuLimitException(
                "The server is busy with other requests that need a lot of CPU time. Send this request again.", true);
    }

    /** Returns whether other requests are the cause, so that the same request can succeed later. */
    public boolean isBusy() {
        return isBusy;
    }
}
