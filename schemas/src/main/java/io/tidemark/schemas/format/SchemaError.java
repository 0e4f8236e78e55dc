package io.tidemark.schemas.format;

/** Why the registry refuses a request, with the number that Confluent's clients expect. */
public enum SchemaError {
    NO_SUBJECT(40401),
    NO_VERSION(40402),
    NO_SCHEMA(40403),
    SUBJECT_SOFT_DELETED(40404),
    SUBJECT_NOT_SOFT_DELETED(40405),
    VERSION_SOFT_DELETED(40406),
    VERSION_NOT_SOFT_DELETED(40407),
    NO_OWN_CONFIG(40408),
    NO_OWN_MODE(40409),
    INCOMPATIBLE(409),
    BAD_SCHEMA(42201),
    BAD_VERSION(42202),
    BAD_LEVEL(42203),
    BAD_MODE(42204),
    /** The mode forbids the change, or an imported id or version is taken. */
    NOT_PERMITTED(42205),
    STILL_REFERENCED(42206),
    BAD_SUBJECT(42208),
    TOO_LARGE(42209),
    RULE_SET(42210);

    private final int code;

    SchemaError(int code) {
        this.code = code;
    }

    /** Returns the {@code error_code}. Its first three digits are the HTTP status. */
    public int code() {
        return code;
    }

    public SchemaException exception(String message) {
        return new SchemaException(this, message);
    }
}
