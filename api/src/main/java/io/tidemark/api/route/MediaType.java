package io.tidemark.api.route;

import java.util.List;

/** The media types that requests and responses can have. */
public enum MediaType {
    JSON("application/json"),
    /** The same as JSON. The registry answers with it if a client prefers it. */
    REGISTRY_JSON("application/vnd.schemaregistry.v1+json"),
    /** One or more Kafka record batches (version 2), one after the other; or a binary page of a time range. */
    OCTETS("application/octet-stream"),
    /** JSON values on lines of their own. The format has no registered type, so senders use several. */
    JSON_LINES(
            "application/x-ndjson",
            "application/ndjson",
            "application/jsonl",
            "application/x-jsonl",
            "application/jsonlines",
            "application/x-jsonlines",
            "application/json-lines"),
    /** The binary encoding of OTLP. */
    PROTOBUF("application/x-protobuf"),
    /** The text of a Protobuf schema. */
    TEXT("text/plain;charset=UTF-8"),
    /** Server-sent events. Only a server sends them. */
    EVENTS("text/event-stream"),
    /** A request body that is taken as bytes, whatever its type. */
    ANY("*/*");

    private final String value;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<String> otherNames;

    MediaType(String value, String... otherNames) {
        this.value = value;
        this.otherNames = List.of(otherNames);
    }

    /** Returns the media type for the Content-Type header, such as {@code application/json}. */
    public String value() {
        return value;
    }

    /** Returns whether a body of this type is base64 in the events and responses of Lambda. */
    public boolean isBinary() {
        return this == OCTETS || this == PROTOBUF;
    }

    /** Returns whether a Content-Type header names this type, whatever its letter case and its parameters. */
    public boolean isNamedBy(String contentType) {
        String name = contentType.split(";", 2)[0].strip();
        return name.equalsIgnoreCase(value) || otherNames.stream().anyMatch(name::equalsIgnoreCase);
    }
}
