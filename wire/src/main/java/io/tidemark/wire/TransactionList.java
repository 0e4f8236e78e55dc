package io.tidemark.wire;

import java.util.List;

/** One page of transactional ids. */
@ResourceKind("KafkaTransactionList")
public record TransactionList(ListMetadata metadata, List<TransactionData> data)
        implements ResourceList<TransactionData> {}
