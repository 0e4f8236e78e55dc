package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.StrictJsonMapper;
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
 * Extracts the fields of a record that is so large that the API omitted them from the response. It uses the same parser
 * as the API.
 */
final class LargeRecordFields {
    private LargeRecordFields() {}

    /** Returns the JSON of a field, or an empty string if the record lacks it. */
    static String find(String name, ReadRecord record, LogFormats formats) {
        List<RecordHeader> headers =
                record.headers().valueStream().map(LargeRecordFields::header).toList();
        StoredRecord decoded = new StoredRecord(
                record.offset(), record.timestampMs(), decoded(record.key()), decoded(record.value()), headers);
        Bytes fields = new FieldSelection(List.of(name), formats).ofDecoded(decoded);
        return StrictJsonMapper.read(fields.utf8()).path(name).asText();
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
