package io.tidemark.cli.records;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.TypedTimes;
import io.tidemark.client.page.ReadRecord;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that select a time range. A command includes them as a mixin. */
final class RangeOptions {
    static final String FROM = "the start of the time range (inclusive), such as " + TypedTimes.EXAMPLES;
    static final String TO = "the end of the time range (exclusive)";

    @Option(names = "--from", paramLabel = "TIME", description = FROM)
    Optional<String> from = Optional.empty();

    @Option(names = "--to", paramLabel = "TIME", description = TO)
    Optional<String> to = Optional.empty();

    @Mixin
    SourceOptions source = new SourceOptions();

    /** The times of {@code -o @TIME}, which stand for both options. */
    private Optional<TypedSpan> span = Optional.empty();

    /** Takes the times from a value of {@code -o} that begins with {@code @}. */
    void useSpan(String typed, CommandSpec spec, ZoneOption times) {
        if (from.isPresent() || to.isPresent()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "-o @TIME cannot be combined with --from or --to, because it sets the time range itself");
        }
        boolean hasZone = spec.commandLine().getParseResult().hasMatchedOption("--zone");
        try {
            span = Optional.of(TypedSpan.parse(typed.substring(1), times.typedTimes(), !hasZone));
        } catch (InputException e) {
            throw new ParameterException(spec.commandLine(), "--offset: " + e.getMessage());
        }
    }

    boolean hasEnd() {
        return to.isPresent() || span.flatMap(TypedSpan::end).isPresent();
    }

    private TypedSpan parse(ZoneOption times) {
        Optional<ZonedDateTime> typedFirst = from.map(text -> times.parse("--from", text, Optional.empty()));
        Optional<ZonedDateTime> typedEnd = to.map(text -> times.parse("--to", text, typedFirst));
        if (typedFirst.isPresent() && typedEnd.isPresent()) {
            times.refuseTwoZones(
                    "--from", from.orElseThrow(), times.typedTimes().now(), typedEnd.get());
            times.refuseTwoZones("--to", to.orElseThrow(), typedFirst.get(), typedFirst.get());
        }
        TypedSpan range = span.orElseGet(() -> TypedSpan.of(typedFirst, typedEnd));
        Optional<Instant> first = range.first();
        Optional<Instant> end = range.end();
        if (first.isPresent() && end.isPresent() && !first.get().isBefore(end.get())) {
            throw new CommandFailure("The range from " + first.get() + " to " + end.get()
                    + " is empty. --to is exclusive, so it must be after --from.");
        }
        return range;
    }

    /** Returns the test whether a record is in the range, for reads that the API does not select by time. */
    Predicate<ReadRecord> selection(ZoneOption times) {
        TypedSpan range = parse(times);
        long firstMs = range.first().map(Instant::toEpochMilli).orElse(Long.MIN_VALUE);
        long endMs = range.end().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
        return record -> record.timestampMs() >= firstMs && (range.end().isEmpty() || record.timestampMs() < endMs);
    }

    /** Returns the parameters of the API for this range. */
    Map<String, String> parameters(ZoneOption times) {
        TypedSpan range = parse(times);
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
