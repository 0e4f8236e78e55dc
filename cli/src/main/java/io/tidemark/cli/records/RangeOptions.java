package io.tidemark.cli.records;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedTimes;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a time range. A command includes them as a mixin. */
final class RangeOptions {
    @Option(names = "--from", paramLabel = "TIME", description = "the first time, such as " + TypedTimes.EXAMPLES)
    Optional<String> from = Optional.empty();

    @Option(names = "--to", paramLabel = "TIME", description = "the first time that is left out")
    Optional<String> to = Optional.empty();

    @Mixin
    SourceOptions source = new SourceOptions();

    private record Times(Optional<Instant> first, Optional<Instant> end) {}

    private Times parse(ZoneOption times) {
        Optional<Instant> first = from.map(text -> times.parse("--from", text));
        Optional<Instant> end = to.map(text -> times.parse("--to", text, first));
        if (first.isPresent() && end.isPresent() && !first.get().isBefore(end.get())) {
            throw new CommandFailure("The range from " + first.get() + " to " + end.get()
                    + " is empty. --to is the first" + " time that is left out, so it must be after --from.");
        }
        return new Times(first, end);
    }

    /** Returns the test whether a record is in the range, for reads that the API does not select by time. */
    Predicate<ReadRecord> selection(ZoneOption times) {
        Times range = parse(times);
        long firstMs = range.first().map(Instant::toEpochMilli).orElse(Long.MIN_VALUE);
        long endMs = range.end().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
        return record -> record.timestampMs() >= firstMs && (range.end().isEmpty() || record.timestampMs() < endMs);
    }

    /** Returns the parameters of the API for this range. */
    Map<String, String> parameters(ZoneOption times) {
        Times range = parse(times);
        Map<String, String> parameters = new LinkedHashMap<>(Map.of("isolation_level", source.isolation()));
        range.first().ifPresent(time -> parameters.put("from", time.toString()));
        range.end().ifPresent(time -> parameters.put("to", time.toString()));
        if (!source.partitions.isEmpty()) {
            parameters.put(
                    "partition", source.partitions.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        return parameters;
    }
}
