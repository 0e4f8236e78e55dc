package io.tidemark.wire;

import java.util.List;

/**
 * The outcomes of a batch of acknowledgements.
 *
 * @param results One for each acknowledgement, in the same order.
 */
@ResourceKind("KafkaAcknowledgementResults")
public record AcknowledgementResults(List<AcknowledgementResult> results) implements Resource {}
