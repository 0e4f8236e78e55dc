package io.tidemark.api.route;

/** The media types that requests and responses can have. */
public enum MediaType {
    JSON("application/json"),
    /** The same as JSON. The registry answers with it if a client prefers it. */
    REGISTRY_JSON("application/vnd.schemaregistry.v1+json"),
    /** One or more Kafka record batches (version 2), one after the other; or a binary page of a time range. */
    OCTETS("application/octet-stream"),
    /** JSON values on lines of their own. */
    JSON_LINES("application/x-ndjson"),
    /** The binary encoding of OTLP. */
    PROTOBUF("application/x-protobuf"),
    /** The text of a Protobuf schema. */
    TEXT("text/plain;charset=UTF-8"),
    /** Server-sent events. Only a server sends them. */
    EVENTS("text/event-stream"),
    /** A request body that is taken as bytes, whatever its type. */
    ANY("*/*");

    private final String value;

    MediaType(String value) {
        this.value = value;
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
        return contentType.split(";", 2)[0].strip().equalsIgnoreCase(value);
    }
}
