package io.tidemark.schemas.record;

import java.util.UUID;

/** How a record names its schema. */
sealed interface SchemaTag {
    record Id(int value) implements SchemaTag {
        @Override
        public String toString() {
            return "id " + value;
        }
    }

    record Guid(UUID value) implements SchemaTag {
        @Override
        public String toString() {
            return "GUID " + value;
        }
    }
}
