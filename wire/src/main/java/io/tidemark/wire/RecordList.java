package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * Records of one partition, fetched by offset.
 *
 * @param nextOffset The offset for the next fetch.
 */
@ResourceKind("KafkaRecordList")
public record RecordList(
        @Offset long highWatermark,
        @Offset long lastStableOffset,
        @Offset long logStartOffset,
        @Offset long nextOffset,
        @Streamed("FetchedRecord") List<JsonNode> data)
        implements Resource, ReadProgress {}
