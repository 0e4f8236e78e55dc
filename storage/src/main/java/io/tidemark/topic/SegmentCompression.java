package io.tidemark.topic;

/** How maintenance stores the segments that it writes for a topic. Clients get the same batches in both cases. */
public enum SegmentCompression {
    NONE("none"),
    /** As zstd frames, unless that saves too little. */
    ZSTD("zstd");

    private final String configValue;

    SegmentCompression(String configValue) {
        this.configValue = configValue;
    }

    public String configValue() {
        return configValue;
    }
}
