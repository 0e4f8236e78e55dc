package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.registry.subject.Subject;
import io.tidemark.topic.TopicName;
import java.util.Optional;

/** The two parts of a record that can have a schema. */
public enum RecordPart {
    KEY("__key_schema_id"),
    VALUE("__value_schema_id");

    private final String header;

    RecordPart(String header) {
        this.header = header;
    }

    /** Returns the name of the header that can name the schema of this part. */
    public String header() {
        return header;
    }

    public Optional<Bytes> of(StoredRecord record) {
        return this == KEY ? record.key() : record.value();
    }

    public Optional<Bytes> of(NewRecord record) {
        return this == KEY ? record.key() : record.value();
    }

    /** Returns the usual subject for this part of a topic's records. */
    public String subjectOf(TopicName topic) {
        return this == KEY ? Subject.forKeysOf(topic) : Subject.forValuesOf(topic);
    }
}
