package io.tidemark.wire;

import java.util.List;

/** A list of resources, or one page of it. */
public interface ResourceList<T> extends Resource {
    ListMetadata metadata();

    List<T> data();
}
