package io.tidemark.wire;

/** The error for an offset outside the partition, with the offsets that the partition has. */
public record OutOfRange(
        @Schema("const: 41600") int errorCode,
        String message,
        @Schema("const: OFFSET_OUT_OF_RANGE") String kafkaError,
        @Schema("const: 1") int kafkaErrorCode,
        @Offset long logStartOffset,
        @Offset long highWatermark) {}
