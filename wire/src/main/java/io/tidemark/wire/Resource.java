package io.tidemark.wire;

/** A response that starts with the field {@code kind}, as in Confluent's REST API v3. It needs a {@link ResourceKind}. */
public interface Resource {
    default String kind() {
        return getClass().getAnnotation(ResourceKind.class).value();
    }
}
