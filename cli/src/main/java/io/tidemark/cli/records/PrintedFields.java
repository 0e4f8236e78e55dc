package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.FieldSelection;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.common.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Finds the fields that {@code --fields} names. A record in a JSON page comes with them, unless it is too large. From all
 * other records they are extracted here, with the same parser as in the API. Thread-safe.
 */
final class PrintedFields {
    private final List<String> names;
    private final FieldSelection selection;

    /**
     * @param names distinct field names, without {@code *}
     * @throws IllegalArgumentException if there are too many names, or one is too long
     */
    PrintedFields(List<String> names, LogFormats formats) {
        this.names = names;
        this.selection = new FieldSelection(names, formats);
    }

    /** Returns the JSON of each field, or an empty string if the record lacks it. */
    List<String> of(ReadRecord record) {
        JsonNode given = record.fields();
        if (!given.isMissingNode()) {
            return names.stream().map(name -> given.path(name).asText()).toList();
        }
        List<RecordHeader> headers = record.headerData().isNull()
                ? List.of()
                : record.headers().valueStream().map(PrintedFields::header).toList();
        return selection.valuesOfDecoded(new StoredRecord(
                record.offset(), record.timestampMs(), decoded(record.key()), decoded(record.value()), headers));
    }

    private static Optional<Bytes> decoded(Payload payload) {
        return payload.decoded()
                .flatMap(Payload.Decoded::data)
                .map(Bytes::utf8)
                .or(() -> payload.stored().map(Bytes::wrap));
    }

    private static RecordHeader header(JsonNode header) {
        Optional<String> base64 = Optional.ofNullable(header.path("value").textValue());
        return new RecordHeader(
                header.path("name").asText(),
                base64.map(Base64.getDecoder()::decode).map(Bytes::wrap));
    }
}
