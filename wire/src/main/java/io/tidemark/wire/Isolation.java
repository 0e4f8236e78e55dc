package io.tidemark.wire;

/** The values of Kafka's consumer config {@code isolation.level}. */
@Schema(name = "IsolationLevel")
public enum Isolation implements LowerCase {
    READ_UNCOMMITTED,
    READ_COMMITTED
}
