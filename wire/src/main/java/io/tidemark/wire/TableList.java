package io.tidemark.wire;

import java.util.List;

/** One page of Iceberg tables. */
@ResourceKind("KafkaTableList")
public record TableList(ListMetadata metadata, List<TableData> data) implements ResourceList<TableData> {}
