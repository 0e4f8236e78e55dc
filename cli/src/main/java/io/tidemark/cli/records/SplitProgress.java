package io.tidemark.cli.records;

import io.tidemark.cli.client.Progress;
import io.tidemark.client.split.SplitScheduler;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Says how many bytes a read in splits has passed, and how long the others will take. Used by one thread. */
public final class SplitProgress {
    /** A read gains speed while it ramps up, so the estimate looks back only this far. */
    private static final long WINDOW_MS = 10_000;

    private static final long MIN_WINDOW_MS = 1_000;

    /** A read that will take longer gets the hint about the API's limit. */
    private static final long LONG_SECONDS = 30;

    private final Progress line;
    private final PrintWriter err;
    private final LongSupplier nowMs;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private boolean hasHinted;

    private record Sample(long timeMs, long bytes) {}

    SplitProgress(Progress line, PrintWriter err, LongSupplier nowMs) {
        this.line = line;
        this.err = err;
        this.nowMs = nowMs;
    }

    public SplitProgress(Progress line, PrintWriter err) {
        this(line, err, () -> System.nanoTime() / 1_000_000);
    }

    /** Begins the estimate anew, for another read of the same command. */
    public void restart() {
        samples.clear();
    }

    /** Returns a text such as ", 31 of about 86 GB, 9 s left". May print a hint first. */
    public String describe(SplitScheduler.Progress now) {
        if (now.totalBytes() == 0) {
            return "";
        }
        Sample newest = new Sample(nowMs.getAsLong(), now.readBytes());
        samples.add(newest);
        while (newest.timeMs() - samples.element().timeMs() > WINDOW_MS) {
            samples.remove();
        }
        Sample oldest = samples.element();
        boolean isGiga = now.totalBytes() >= 1e9;
        double unit = isGiga ? 1e9 : 1e6;
        String number = now.totalBytes() < 10 * unit ? "%.1f" : "%.0f";
        String text = String.format(
                Locale.ROOT,
                ", " + number + " of about " + number + " %s",
                now.readBytes() / unit,
                now.totalBytes() / unit,
                isGiga ? "GB" : "MB");
        long elapsedMs = newest.timeMs() - oldest.timeMs();
        if (elapsedMs < MIN_WINDOW_MS || newest.bytes() <= oldest.bytes()) {
            return text;
        }
        long seconds = (long) Math.ceil(
                elapsedMs / 1000.0 * (now.totalBytes() - now.readBytes()) / (newest.bytes() - oldest.bytes()));
        if (!hasHinted && seconds > LONG_SECONDS && now.limitingSetting().isPresent()) {
            hasHinted = true;
            line.clear();
            err.println("tidemark: this read is using all the concurrency that the deployment allows."
                    + " To make it faster, raise " + now.limitingSetting().get().replaceAll("\\W", "")
                    + " in the Terraform module, or Lambda's quota of concurrent executions if that input is not set.");
        }
        return text + ", " + (seconds < 120 ? seconds + " s" : seconds / 60 + " min") + " left";
    }
}
