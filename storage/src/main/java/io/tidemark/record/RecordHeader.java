package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.util.Optional;

/** A header of a record. A record can have several headers with the same name. */
public record RecordHeader(String name, Optional<Bytes> value) {}
