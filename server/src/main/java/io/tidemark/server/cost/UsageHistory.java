package io.tidemark.server.cost;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The mean and the peak of a server's requests in the last week. Thread-safe. */
final class UsageHistory {
    static final Duration LENGTH = Duration.ofDays(7);

    /** The peak is that of a minute, because DynamoDB saves up unused capacity for shorter ones. */
    static final Duration SAMPLE_INTERVAL = Duration.ofMinutes(1);

    private static final Duration HOUR = Duration.ofHours(1);

    /** In the first moments after the start, a single request would look like a high rate. */
    private static final double MIN_SECONDS = 10;

    private final Supplier<RequestsByCause> totals;
    private final LongSupplier nanoTime;
    private final Deque<Hour> hours = new ArrayDeque<>();
    private Sample last;
    private Optional<RequestsByCause> lastMinute = Optional.empty();

    private record Sample(long nanos, RequestsByCause totals) {
        Duration since(Sample earlier) {
            return Duration.ofNanos(nanos - earlier.nanos);
        }

        RequestsByCause ratesSince(Sample earlier) {
            return totals.ratesSince(
                    earlier.totals, Math.max(MIN_SECONDS, since(earlier).toMillis() / 1_000.0));
        }
    }

    private record Hour(Sample begin, Requests peak) {}

    /** Begins the history. Earlier requests, such as those of the server's start, are left out. */
    UsageHistory(Supplier<RequestsByCause> totals, LongSupplier nanoTime) {
        this.totals = totals;
        this.nanoTime = nanoTime;
        this.last = new Sample(nanoTime.getAsLong(), totals.get());
        hours.add(new Hour(last, Requests.NONE));
    }

    /** Ends a minute. Call this once in each {@link #SAMPLE_INTERVAL}. */
    synchronized void sample() {
        Sample now = now();
        RequestsByCause rates = now.ratesSince(last);
        Hour hour = hours.removeLast();
        hours.addLast(new Hour(hour.begin(), hour.peak().max(rates.sum())));
        if (now.since(hour.begin()).compareTo(HOUR) >= 0) {
            hours.addLast(new Hour(now, Requests.NONE));
        }
        while (now.since(hours.getFirst().begin()).compareTo(LENGTH.plus(HOUR)) >= 0) {
            hours.removeFirst();
        }
        last = now;
        lastMinute = Optional.of(rates);
    }

    synchronized RequestsByCause mean() {
        return now().ratesSince(hours.getFirst().begin());
    }

    synchronized ServerUsage usage(String address, List<EarlyClient> clients, Requests avoidable) {
        Sample now = now();
        Sample begin = hours.getFirst().begin();
        RequestsByCause mean = now.ratesSince(begin);
        return new ServerUsage(
                address,
                now.since(begin).toSeconds(),
                mean,
                lastMinute.orElse(mean),
                lastMinute.map(_ -> hours.stream().map(Hour::peak).reduce(Requests.NONE, Requests::max)),
                clients,
                avoidable);
    }

    private Sample now() {
        return new Sample(nanoTime.getAsLong(), totals.get());
    }
}
