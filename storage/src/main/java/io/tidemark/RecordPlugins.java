package io.tidemark;

import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.DeliveryFilter;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.record.ValueCheck;
import io.tidemark.topic.TopicName;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The code that looks inside records. It needs a JSON parser and the schema registry, so other modules supply it.
 *
 * @param valueChecks creates the check for one batch of a topic that validates its values
 * @param decoders creates the decoder for the records of one call to a function
 * @param filters compiles the filters of subscriptions and replays
 */
public record RecordPlugins(
        Function<TopicName, ValueCheck> valueChecks,
        Supplier<UnaryOperator<DeliveredRecord>> decoders,
        DeliveryFilter.Compiler filters) {
    /** For tools that neither write nor deliver records. It refuses each value to validate, and each filter. */
    public static final RecordPlugins NONE =
            new RecordPlugins(BatchProduceService.NO_REGISTRY, UnaryOperator::identity, DeliveryFilter.Compiler.NONE);
}
