package io.tidemark.api.logs;

import java.util.List;
import java.util.Locale;

/** The fields of OTLP's {@code ExportLogsServiceRequest} that are stored, and of the messages inside it. */
enum OtlpField {
    RESOURCE_LOGS(1, "resourceLogs", Type.MESSAGES),

    RESOURCE(1, "resource", Type.MESSAGE),
    SCOPE_LOGS(2, "scopeLogs", Type.MESSAGES),
    SCHEMA_URL(3, "schemaUrl", Type.STRING),

    RESOURCE_ATTRIBUTES(1, "attributes", Type.MESSAGES),

    SCOPE(1, "scope", Type.MESSAGE),
    LOG_RECORDS(2, "logRecords", Type.MESSAGES),

    NAME(1, "name", Type.STRING),
    VERSION(2, "version", Type.STRING),
    SCOPE_ATTRIBUTES(3, "attributes", Type.MESSAGES),

    TIME(1, "timeUnixNano", Type.FIXED64),
    SEVERITY_NUMBER(2, "severityNumber", Type.VARINT),
    SEVERITY_TEXT(3, "severityText", Type.STRING),
    BODY(5, "body", Type.MESSAGE),
    ATTRIBUTES(6, "attributes", Type.MESSAGES),
    DROPPED_ATTRIBUTES_COUNT(7, "droppedAttributesCount", Type.VARINT),
    FLAGS(8, "flags", Type.FIXED32),
    TRACE_ID(9, "traceId", Type.ID),
    SPAN_ID(10, "spanId", Type.ID),
    OBSERVED_TIME(11, "observedTimeUnixNano", Type.FIXED64),
    EVENT_NAME(12, "eventName", Type.STRING),

    KEY(1, "key", Type.STRING),
    VALUE(2, "value", Type.MESSAGE),

    STRING_VALUE(1, "stringValue", Type.STRING),
    BOOL_VALUE(2, "boolValue", Type.BOOL),
    INT_VALUE(3, "intValue", Type.VARINT),
    DOUBLE_VALUE(4, "doubleValue", Type.DOUBLE),
    ARRAY_VALUE(5, "arrayValue", Type.MESSAGE),
    KVLIST_VALUE(6, "kvlistValue", Type.MESSAGE),
    BYTES_VALUE(7, "bytesValue", Type.BYTES),

    VALUES(1, "values", Type.MESSAGES);

    static final List<OtlpField> OF_REQUEST = List.of(RESOURCE_LOGS);
    static final List<OtlpField> OF_RESOURCE_LOGS = List.of(RESOURCE, SCOPE_LOGS, SCHEMA_URL);
    static final List<OtlpField> OF_RESOURCE = List.of(RESOURCE_ATTRIBUTES);
    static final List<OtlpField> OF_SCOPE_LOGS = List.of(SCOPE, LOG_RECORDS, SCHEMA_URL);
    static final List<OtlpField> OF_SCOPE = List.of(NAME, VERSION, SCOPE_ATTRIBUTES);
    static final List<OtlpField> OF_LOG_RECORD = List.of(
            TIME,
            SEVERITY_NUMBER,
            SEVERITY_TEXT,
            BODY,
            ATTRIBUTES,
            DROPPED_ATTRIBUTES_COUNT,
            FLAGS,
            TRACE_ID,
            SPAN_ID,
            OBSERVED_TIME,
            EVENT_NAME);
    static final List<OtlpField> OF_KEY_VALUE = List.of(KEY, VALUE);
    static final List<OtlpField> OF_ANY_VALUE =
            List.of(STRING_VALUE, BOOL_VALUE, INT_VALUE, DOUBLE_VALUE, ARRAY_VALUE, KVLIST_VALUE, BYTES_VALUE);

    /** The fields of both {@code ArrayValue} and {@code KeyValueList}. */
    static final List<OtlpField> OF_LIST = List.of(VALUES);

    enum Type {
        MESSAGE,
        MESSAGES,
        STRING,
        /** Base64 in JSON. */
        BYTES,
        /** Bytes that are hex in JSON. */
        ID,
        BOOL,
        VARINT,
        FIXED32,
        FIXED64,
        DOUBLE
    }

    final int number;
    final String jsonName;
    final String protoName;
    final Type type;

    OtlpField(int number, String jsonName, Type type) {
        this.number = number;
        this.jsonName = jsonName;
        this.protoName = jsonName.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
        this.type = type;
    }
}
