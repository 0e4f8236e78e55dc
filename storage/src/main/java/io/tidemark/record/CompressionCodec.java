package io.tidemark.record;

import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;

public enum CompressionCodec {
    UNCOMPRESSED("uncompressed", CompressionType.NONE),
    GZIP("gzip", CompressionType.GZIP),
    SNAPPY("snappy", CompressionType.SNAPPY),
    LZ4("lz4", CompressionType.LZ4),
    ZSTD("zstd", CompressionType.ZSTD);

    private final String configValue;
    private final CompressionType type;

    CompressionCodec(String configValue, CompressionType type) {
        this.configValue = configValue;
        this.type = type;
    }

    public String configValue() {
        return configValue;
    }

    /**
     * Returns the codec for a codec number from the attributes of a batch. Returns empty for the numbers 5 to 7, which
     * Kafka does not use.
     */
    static Optional<CompressionCodec> ofId(int id) {
        for (CompressionCodec codec : values()) {
            if (codec.type.id == id) {
                return Optional.of(codec);
            }
        }
        return Optional.empty();
    }

    /** Returns Kafka's {@code Compression} object for this codec, with the default compression level. */
    Compression compression() {
        return Compression.of(type).build();
    }

    /**
     * Returns Kafka's {@code Compression} object for this codec, with the given compression level. Codecs without
     * levels ignore the level.
     */
    Compression compression(int level) {
        return switch (this) {
            case GZIP -> Compression.gzip().level(level).build();
            case LZ4 -> Compression.lz4().level(level).build();
            case ZSTD -> Compression.zstd().level(level).build();
            case UNCOMPRESSED, SNAPPY -> compression();
        };
    }
}
