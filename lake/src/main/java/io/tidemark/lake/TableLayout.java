package io.tidemark.lake;

import org.apache.iceberg.Schema;
import org.apache.iceberg.TableMetadata;

/** The columns of a table, with what it remembers about them. Both only grow. */
record TableLayout(Schema schema, ColumnTags tags) {
    static TableLayout of(TableMetadata metadata) {
        return new TableLayout(metadata.schema(), ColumnTags.decode(metadata.properties()));
    }

    boolean hasMoreThan(TableLayout before) {
        return schema.highestFieldId() > before.schema.highestFieldId() || !tags.isSameAs(before.tags);
    }
}
