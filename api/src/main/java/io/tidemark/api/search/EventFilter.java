package io.tidemark.api.search;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.DeliveryFilter;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.registry.SchemaLookup;
import java.util.List;
import java.util.Optional;

/** Tests the records of one call to a subscriber against its patterns, by the rules of Lambda. Used by one thread. */
public final class EventFilter implements DeliveryFilter {
    public static final int MAX_PATTERNS = 10;
    public static final int MAX_CHARS = 4_096;

    static final String HEADERS = "headers";

    private final CompiledPatterns patterns;
    private final FieldScanner scanner;
    private final RecordDecoder decoder;
    private long cost;

    private EventFilter(CompiledPatterns patterns, RecordDecoder decoder) {
        this.patterns = patterns;
        this.scanner = FieldScanner.forSubscription(patterns.tree());
        this.decoder = decoder;
    }

    /** Returns what makes the filters of subscriptions: for the records that match at least one pattern. */
    public static DeliveryFilter.Compiler compiler(SchemaLookup schemas) {
        return patterns -> compile(patterns).map(valid -> new EventFilter(valid, new RecordDecoder(schemas)));
    }

    public static ResultOrError<FilterCondition> ofSubscription(List<String> patterns) {
        return compile(patterns).map(CompiledPatterns::any);
    }

    private static ResultOrError<CompiledPatterns> compile(List<String> patterns) {
        return CompiledPatterns.of(patterns)
                .then(compiled -> compiled.any().compares()
                        ? CompiledPatterns.refused(
                                "Only reads support the operator compare. In a subscription, use numeric.")
                        : ResultOrError.of(compiled));
    }

    @Override
    public Verdict test(DeliveredRecord delivered) {
        PatternMatcher matcher = new PatternMatcher(/* isForRead= */ false, DecimalMark.UNNAMED);
        try (Fields fields = scanner.scan(delivered.record(), decoder, part -> decodedJson(delivered, part))) {
            return matcher.test(patterns.any(), fields).isYes() ? Verdict.MATCHES : Verdict.PASSED_OVER;
        } catch (TooCostlyException _) {
            return Verdict.TOO_COSTLY;
        } finally {
            cost += PatternMatcher.COST_OF_COMPARISON + delivered.maxJsonBytes() + matcher.cost();
        }
    }

    private static Optional<Bytes> decodedJson(DeliveredRecord delivered, RecordPart part) {
        return (part == RecordPart.KEY ? delivered.decodedKey() : delivered.decodedValue())
                .map(DeliveredRecord.Json::text);
    }

    @Override
    public boolean isExhausted() {
        return cost > PatternMatcher.MAX_COST_PER_RECORD;
    }
}
