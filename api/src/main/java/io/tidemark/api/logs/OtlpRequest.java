package io.tidemark.api.logs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The log records of an OTLP request. Each becomes one JSON object, with a copy of its resource and its scope. */
public final class OtlpRequest {
    /** Why {@link #rejectedCount} records cannot be stored. */
    public static final String REJECTION = "A log record can have at most " + OtlpValues.MAX_VALUES
            + " keys and values, nested at most " + OtlpValues.MAX_DEPTH + " levels deep.";

    private static final Bytes OPEN = Bytes.utf8("{");
    private static final Bytes COMMA = Bytes.utf8(",");
    private static final Bytes CLOSE = Bytes.utf8("}");

    private final OtlpReader reader;
    private final List<Log> logs = new ArrayList<>();
    private int count;

    /**
     * One log record.
     *
     * @param timeMs its own time in epoch milliseconds, if it has a readable one
     * @param parts fields of its JSON object, without braces. Records share the parts of their resource and scope.
     */
    public record Log(Optional<Long> timeMs, List<Bytes> parts) {
        /** Returns about the size of {@link #value}. */
        public long sizeBytes() {
            return parts.stream().mapToLong(part -> part.size() + 1).sum();
        }

        public Bytes value() {
            List<Bytes> all = new ArrayList<>(List.of(OPEN));
            for (Bytes part : parts) {
                if (!part.isEmpty()) {
                    all.addAll(all.size() == 1 ? List.of(part) : List.of(COMMA, part));
                }
            }
            all.add(CLOSE);
            return Bytes.concat(all);
        }
    }

    private OtlpRequest(OtlpReader reader) {
        this.reader = reader;
    }

    /**
     * Reads an {@code ExportLogsServiceRequest}.
     *
     * @throws HttpErrorException 400 if the body is malformed, 413 if it has too many records or bytes
     */
    public static OtlpRequest read(Bytes body, MediaType type) {
        OtlpRequest request;
        try {
            OtlpReader reader = type == MediaType.PROTOBUF ? new OtlpProtobufReader(body) : new OtlpJsonReader(body);
            request = new OtlpRequest(reader);
            reader.readBody(OtlpField.OF_REQUEST, _ -> request.readResourceLogs());
        } catch (JsonProcessingException e) {
            throw HttpErrorException.badRequest("The body is not valid JSON: " + StrictJsonMapper.reason(e));
        } catch (IOException e) {
            throw HttpErrorException.badRequest("The body is not an OTLP request with logs in " + type.value() + ": "
                    + ErrorTextShortener.text(String.valueOf(e.getMessage())));
        }
        if (request.sizeBytes() > HttpLimits.MAX_OTLP_STORED_BYTES) {
            throw HttpErrorException.tooManyLogs("more than " + HttpLimits.MAX_OTLP_STORED_BYTES
                    + " bytes when each log record has a copy of its resource");
        }
        return request;
    }

    /** Returns the records that can be stored, in the order of the request. */
    public List<Log> logs() {
        return logs;
    }

    /** Returns about the size of all their values. */
    public long sizeBytes() {
        return logs.stream().mapToLong(Log::sizeBytes).sum();
    }

    public int rejectedCount() {
        return count - logs.size();
    }

    private void readResourceLogs() throws IOException {
        int first = logs.size();
        OtlpValues values = new OtlpValues(reader);
        ObjectNode attributes = StrictJsonMapper.object();
        ObjectNode json = StrictJsonMapper.object();
        reader.readMessage(OtlpField.OF_RESOURCE_LOGS, field -> {
            switch (field) {
                case RESOURCE -> reader.readMessage(OtlpField.OF_RESOURCE, _ -> values.readAttribute(attributes));
                case SCOPE_LOGS -> readScopeLogs();
                default -> readString(field, json, "resource_schema_url");
            }
        });
        ObjectNode service = StrictJsonMapper.object();
        if (attributes.has("service.name")) {
            service.set("service", attributes.get("service.name"));
        }
        if (!attributes.isEmpty()) {
            json.set("resource", attributes);
        }
        surround(first, fieldsOf(service), fieldsOf(json), values);
    }

    private void readScopeLogs() throws IOException {
        int first = logs.size();
        OtlpValues values = new OtlpValues(reader);
        ObjectNode scope = StrictJsonMapper.object();
        reader.readMessage(OtlpField.OF_SCOPE_LOGS, field -> {
            switch (field) {
                case SCOPE -> readScope(scope, values);
                case LOG_RECORDS -> readLogRecord();
                default -> readString(field, scope, "schema_url");
            }
        });
        ObjectNode json = StrictJsonMapper.object();
        if (!scope.isEmpty()) {
            json.set("scope", scope);
        }
        surround(first, Bytes.EMPTY, fieldsOf(json), values);
    }

    private void readScope(ObjectNode scope, OtlpValues values) throws IOException {
        reader.readMessage(OtlpField.OF_SCOPE, field -> {
            if (field == OtlpField.SCOPE_ATTRIBUTES) {
                values.readAttribute(scope.withObjectProperty("attributes"));
            } else {
                readString(field, scope, field.protoName);
            }
        });
    }

    private void readLogRecord() throws IOException {
        if (count == HttpLimits.MAX_LOG_RECORDS) {
            throw HttpErrorException.tooManyLogs("more than " + HttpLimits.MAX_LOG_RECORDS + " log records");
        }
        count++;
        OtlpLogRecord.read(reader).ifPresent(log -> logs.add(new Log(log.timeMs(), List.of(fieldsOf(log.toJson())))));
    }

    private void readString(OtlpField field, ObjectNode target, String name) throws IOException {
        String text = reader.readScalar(field).asText();
        if (!text.isEmpty()) {
            target.put(name, text);
        }
    }

    /** Adds a resource or scope to the records from an index on. In the request, it may come after its records. */
    private void surround(int first, Bytes before, Bytes after, OtlpValues values) {
        List<Log> own = logs.subList(first, logs.size());
        if (values.isAboveLimits()) {
            own.clear();
        }
        own.replaceAll(log -> {
            List<Bytes> parts = new ArrayList<>(log.parts());
            parts.addFirst(before);
            parts.addLast(after);
            return new Log(log.timeMs(), List.copyOf(parts));
        });
    }

    private static Bytes fieldsOf(ObjectNode json) {
        if (json.isEmpty()) {
            return Bytes.EMPTY;
        }
        Bytes object = Bytes.wrap(StrictJsonMapper.bytes(json));
        return object.slice(1, object.size() - 2);
    }
}
