package io.tidemark.cli.input;

import java.time.Duration;
import java.time.zone.ZoneOffsetTransition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which moment a time means in the hour that is repeated when the clocks go back. Used for one pass.
 *
 * <p>A run is a series of lines in that hour. If the file is sorted, and the times of a run start again, the order of
 * the lines decides. That is only known at the end of the run, so a later pass applies what the first one has found.
 */
final class RepeatedHours {
    /** So many lines before a run must be sorted too. */
    private static final int SORTED_LINES = 20;

    private static final int MAX_DECIDED_RUNS = 10_000;

    /** Threads log a little out of order, and a web server logs a slow request with the time of its start. */
    private static final List<Order> ORDERS = Stream.of(Duration.ofMinutes(1), Duration.ofMinutes(20))
            .flatMap(tolerance -> Stream.of(new Order(1, tolerance.toMillis()), new Order(-1, tolerance.toMillis())))
            .toList();

    /**
     * A way in which a file can be sorted.
     *
     * @param direction 1 if the oldest line is first, -1 if the newest is
     */
    record Order(int direction, long toleranceMs) {}

    /**
     * What a pass has found.
     *
     * @param orders the order that decides a run, by the first line of the run
     * @param lastLine the last line with a time. Lines after it were appended later.
     */
    record Findings(Map<Long, Order> orders, long lastLine) {
        static final Findings NONE = new Findings(Map.of(), Long.MAX_VALUE);
    }

    private record Run(long firstLine, long firstStep, String text, ZoneOffsetTransition change, String zone) {}

    private final Optional<InputOptions.Dst> choice;
    private final Findings known;
    private final BadRows badRows;
    private final Map<Long, Order> found = new HashMap<>();
    private final List<Walk> walks = ORDERS.stream().map(Walk::new).toList();
    private @Nullable Run run;
    private long steps;
    private long lastLine;

    RepeatedHours(Optional<InputOptions.Dst> choice, Findings known, BadRows badRows) {
        this.badRows = badRows;
        this.choice = choice;
        this.known = known;
    }

    /** Notes a time that has only one meaning. */
    void add(long line, long timeMs) {
        step(line, timeMs, timeMs);
        endRun();
    }

    /** Returns the moment that a repeated time means. */
    long choose(long line, String text, ZoneOffsetTransition change, String zone, long earlierMs) {
        if (run != null && !run.change().equals(change)) {
            endRun();
        }
        if (run == null) {
            run = new Run(line, steps, text, change, zone);
            walks.forEach(walk -> walk.hasTurned = false);
        }
        long firstLine = run.firstLine();
        long laterMs = earlierMs - change.getDuration().toMillis();
        step(line, earlierMs, laterMs);
        Order order = known.orders().get(firstLine);
        if (order != null) {
            return walks.get(ORDERS.indexOf(order)).chosenMs;
        }
        if (choice.equals(Optional.of(InputOptions.Dst.LATER))) {
            return laterMs;
        }
        // Lines that are appended to a file come in the order of their times. So do all lines of a followed log.
        return choice.isEmpty() || line > known.lastLine() ? walks.get(0).chosenMs : earlierMs;
    }

    /** Call this after the last time. */
    Findings finish() {
        endRun();
        return new Findings(Map.copyOf(found), lastLine);
    }

    private void step(long line, long earlierMs, long laterMs) {
        lastLine = line;
        steps++;
        for (Walk walk : walks) {
            walk.step(earlierMs, laterMs);
        }
    }

    private void endRun() {
        if (run == null) {
            return;
        }
        Run ended = Objects.requireNonNull(run);
        run = null;
        Optional<Order> order = found.size() < MAX_DECIDED_RUNS ? decidingOrder(ended) : Optional.empty();
        order.ifPresent(deciding -> found.put(ended.firstLine(), deciding));
        if (order.isEmpty() && choice.isEmpty()) {
            badRows.doubt(new TimeDoubt(
                    ended.firstLine(),
                    ended.text(),
                    TimeDoubt.CLOCK_CHANGE,
                    "occurred twice when the clocks changed in " + ended.zone()
                            + ", and the order of the lines does not show which one is meant."
                            + " Pass --dst earlier or --dst later, or a different --zone."));
        }
    }

    /** Of the strictest orders that fit, there must be only one, and it must have needed both meanings. */
    private Optional<Order> decidingOrder(Run ended) {
        List<Walk> fitting = walks.stream()
                .filter(walk -> walk.lastWrongStep <= ended.firstStep() - SORTED_LINES)
                .toList();
        boolean isOnly = fitting.size() == 1
                || (fitting.size() > 1
                        && fitting.get(0).order.toleranceMs()
                                < fitting.get(1).order.toleranceMs());
        return isOnly && fitting.get(0).hasTurned ? Optional.of(fitting.get(0).order) : Optional.empty();
    }

    /** Follows the times as if the file had one order. Of two meanings it takes the first, unless that breaks this order. */
    private final class Walk {
        private final Order order;
        private long furthest = Long.MIN_VALUE / 2;
        private long lastWrongStep = Long.MIN_VALUE;
        private boolean hasTurned;
        private long chosenMs;

        Walk(Order order) {
            this.order = order;
        }

        void step(long earlierMs, long laterMs) {
            // With this sign, the times of a sorted file grow in both directions.
            long first = Math.min(order.direction() * earlierMs, order.direction() * laterMs);
            long second = Math.max(order.direction() * earlierMs, order.direction() * laterMs);
            long lowest = furthest - order.toleranceMs();
            long chosen = first < lowest ? second : first;
            hasTurned |= chosen != first;
            if (chosen < lowest) {
                lastWrongStep = steps;
                furthest = chosen;
            }
            furthest = Math.max(furthest, chosen);
            chosenMs = order.direction() * chosen;
        }
    }
}
