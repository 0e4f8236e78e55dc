package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.api.search.FieldSelection;
import io.tidemark.common.Bytes;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.wire.DeliveryQuery;
import io.tidemark.wire.Format;
import io.tidemark.wire.WireJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes stored records as JSON. Exports pass gigabytes through here, so it builds no tree.
 *
 * @param keyFormat empty to choose the most readable format for each record; the same holds for {@code valueFormat}
 * @param fields those of the parameter {@code fields}
 * @param hasHeaderText whether a header that is UTF-8 also gets the field {@code text}
 */
public record RecordJson(
        Optional<RecordDataFormat> keyFormat,
        Optional<RecordDataFormat> valueFormat,
        Optional<FieldSelection> fields,
        boolean hasHeaderText) {
    /** The form whose size does not depend on the content. */
    static final RecordJson BASE64 = new RecordJson(
            Optional.of(RecordDataFormat.BINARY), Optional.of(RecordDataFormat.BINARY), Optional.empty(), false);

    private static final Map<String, Format> FORMATS = WireJson.constantsByWord(Format.class);

    /** The most that the names, numbers and punctuation of a record need in a Lambda response. */
    private static final int RECORD_FRAME_BYTES = 288;

    private static final int HEADER_FRAME_BYTES = 52;

    /** Reads the parameters {@code key_format}, {@code value_format} and {@code fields}. */
    public static RecordJson of(QueryParameters query) {
        return new RecordJson(
                query.choice("key_format", FORMATS).flatMap(RecordJson::fixedFormat),
                query.choice("value_format", FORMATS).flatMap(RecordJson::fixedFormat),
                query.formText("fields").map(text -> selection(query, text)),
                true);
    }

    /** Only a JSON array can have a name with a comma. */
    private static FieldSelection selection(QueryParameters query, String text) {
        List<String> listed = query.texts("fields");
        List<String> names = listed.equals(List.of(text)) ? List.of(text.strip().split("\\s*,\\s*", -1)) : listed;
        try {
            return new FieldSelection(names, formats(query));
        } catch (IllegalArgumentException e) {
            throw query.invalid("fields", String.valueOf(e.getMessage()));
        }
    }

    /** Reads the parameter {@code parse}. */
    public static LogFormats formats(QueryParameters query) {
        try {
            return LogFormats.of(query.texts("parse"));
        } catch (IllegalArgumentException e) {
            throw query.invalid("parse", "is not valid: " + e.getMessage());
        }
    }

    /** Reads the fields {@code key_format} and {@code value_format}. */
    static RecordJson of(DeliveryQuery query) {
        return new RecordJson(
                query.keyFormat().flatMap(RecordJson::fixedFormat),
                query.valueFormat().flatMap(RecordJson::fixedFormat),
                Optional.empty(),
                true);
    }

    private static Optional<RecordDataFormat> fixedFormat(Format format) {
        return switch (format) {
            case AUTO -> Optional.empty();
            case BINARY -> Optional.of(RecordDataFormat.BINARY);
            case JSON -> Optional.of(RecordDataFormat.JSON);
            case STRING -> Optional.of(RecordDataFormat.STRING);
        };
    }

    RecordJson withoutHeaderText() {
        return new RecordJson(keyFormat, valueFormat, fields, false);
    }

    /** Decodes the key and the value, unless their format is binary, and finds the fields. */
    DecodedParts decode(StoredRecord record, RecordDecoder decoder) {
        return new DecodedParts(
                isBinary(keyFormat) ? Optional.empty() : decoder.decode(RecordPart.KEY, record),
                isBinary(valueFormat) ? Optional.empty() : decoder.decode(RecordPart.VALUE, record),
                fields.map(wanted -> wanted.of(record, decoder)));
    }

    private static boolean isBinary(Optional<RecordDataFormat> format) {
        return format.isPresent() && format.get() == RecordDataFormat.BINARY;
    }

    /** Returns those decoded parts that fit into so many bytes together with their record. */
    DecodedParts fitting(StoredRecord record, DecodedParts decoded, long maxBytes) {
        return decoded.isEmpty() || maxCarriedSize(record) + decoded.maxCarriedSize() <= maxBytes
                ? decoded
                : decoded.within(maxBytes - carriedSize(record));
    }

    Bytes bytes(RangeRecord found, DecodedParts decoded) {
        return StrictJsonMapper.writeObject(json -> writeFields(json, found, decoded));
    }

    void writeFields(JsonGenerator json, RangeRecord found, DecodedParts decoded) throws IOException {
        StoredRecord record = found.record();
        json.writeNumberField("partition_id", found.partition());
        json.writeNumberField("offset", record.offset());
        json.writeNumberField("timestamp", record.timestampMs());
        json.writeStringField("timestamp_type", found.timestampType().configValue());
        json.writeArrayFieldStart("headers");
        for (RecordHeader header : record.headers()) {
            write(json, header);
        }
        json.writeEndArray();
        json.writeFieldName("key");
        RecordDataFormat.write(json, keyFormat, record.key());
        json.writeFieldName("value");
        RecordDataFormat.write(json, valueFormat, record.value());
        decoded.write(json);
        if (decoded.fields().isPresent()) {
            json.writeFieldName("fields");
            json.writeRawValue((found.isTooLarge()
                            ? FieldSelection.UNREADABLE
                            : decoded.fields().get())
                    .utf8());
        }
        if (found.isAborted()) {
            json.writeBooleanField("aborted", true);
        }
        if (found.isTooLarge()) {
            json.writeBooleanField("too_large", true);
        }
    }

    private void write(JsonGenerator json, RecordHeader header) throws IOException {
        json.writeStartObject();
        json.writeFieldName("name");
        GatewayResponse.writeText(json, header.name().getBytes(StandardCharsets.UTF_8));
        if (header.value().isEmpty()) {
            json.writeNullField("value");
        } else {
            byte[] value = header.value().get().toByteArray();
            json.writeBinaryField("value", value);
            if (hasHeaderText && StrictUtf8Codec.decode(value).isPresent()) {
                json.writeFieldName("text");
                GatewayResponse.writeText(json, value);
            }
        }
        json.writeEndObject();
    }

    /**
     * Returns how many bytes a record needs in a Lambda response, in any partition, and with the comma after it. Its
     * decoded parts do not count.
     */
    long carriedSize(StoredRecord record) {
        RangeRecord longest = new RangeRecord(Integer.MAX_VALUE, record, TimestampType.LOG_APPEND_TIME, true, false);
        return GatewayResponse.sizeOf(bytes(longest, DecodedParts.NONE)) + 1;
    }

    /**
     * Returns an upper limit of {@link #carriedSize} for all formats, without writing the record. A time range needs
     * the size of many more records than its page gets, and to write them all would slow it.
     */
    static long maxCarriedSize(StoredRecord record) {
        long size = RECORD_FRAME_BYTES + maxCarriedSize(record.key()) + maxCarriedSize(record.value());
        for (RecordHeader header : record.headers()) {
            size += HEADER_FRAME_BYTES
                    + GatewayResponse.sizeOfString(Bytes.utf8(header.name()))
                    + 2 * maxCarriedSize(header.value());
        }
        return size;
    }

    /** Returns whether a record is so short that it fits in any form. Does not look at the content. */
    static boolean surelyFits(StoredRecord record, long maxBytes) {
        long size = sizeOf(record.key()) + sizeOf(record.value());
        for (RecordHeader header : record.headers()) {
            size += HEADER_FRAME_BYTES + header.name().length() + 2 * sizeOf(header.value());
        }
        return (RECORD_FRAME_BYTES + size) * GatewayResponse.LONGEST_IN_STRING <= maxBytes;
    }

    private static long sizeOf(Optional<Bytes> data) {
        return data.orElse(Bytes.EMPTY).size();
    }

    private static long maxCarriedSize(Optional<Bytes> data) {
        Bytes bytes = data.orElse(Bytes.EMPTY);
        return Math.max((bytes.size() + 2L) / 3 * 4, GatewayResponse.sizeOfString(bytes));
    }
}
