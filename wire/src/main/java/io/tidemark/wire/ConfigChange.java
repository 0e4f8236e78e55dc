package io.tidemark.wire;

import java.util.Optional;

/**
 * Sets a config, or resets it to its default.
 *
 * @param operation The default is SET.
 * @param value Required for SET, and not allowed for DELETE.
 */
public record ConfigChange(String name, Optional<Operation> operation, Optional<String> value) implements Request {
    /** What to do with the config. */
    public enum Operation {
        SET,
        DELETE
    }

    public static ConfigChange set(String name, String value) {
        return new ConfigChange(name, Optional.empty(), Optional.of(value));
    }

    public static ConfigChange reset(String name) {
        return new ConfigChange(name, Optional.of(Operation.DELETE), Optional.empty());
    }
}
