package io.tidemark.registry.subject;

import java.util.Optional;

/** The settings of a subject or of the whole registry. A subject takes what it lacks from the registry. */
public record RegistrySettings(Optional<Level> level, Optional<Policy> policy, Optional<Mode> mode) {
    public static final RegistrySettings NONE =
            new RegistrySettings(Optional.empty(), Optional.empty(), Optional.empty());

    /** Which earlier versions a new version must be compatible with, and in which direction. */
    public enum Level {
        NONE,
        BACKWARD,
        BACKWARD_TRANSITIVE,
        FORWARD,
        FORWARD_TRANSITIVE,
        FULL,
        FULL_TRANSITIVE;

        /** Returns whether the new schema must read what earlier ones wrote. */
        public boolean isBackward() {
            return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
        }

        /** Returns whether earlier schemas must read what the new one writes. */
        public boolean isForward() {
            return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
        }

        /** Returns whether all earlier versions count, and not only the latest. */
        public boolean isTransitive() {
            return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
        }
    }

    /** How JSON Schemas are compared. */
    public enum Policy {
        STRICT,
        /** Assumes that producers write only the properties that their schema declares. */
        LENIENT
    }

    /** Which changes are allowed. */
    public enum Mode {
        READWRITE,
        READONLY,
        /** As the mode of the registry, it also applies to subjects that have their own mode. */
        READONLY_OVERRIDE,
        /** Registrations bring their id and version, and are not checked for compatibility. */
        IMPORT;

        public boolean isReadOnly() {
            return this == READONLY || this == READONLY_OVERRIDE;
        }
    }

    /** Returns these settings, and for each missing one that of {@code others}. */
    public RegistrySettings or(RegistrySettings others) {
        return new RegistrySettings(level.or(others::level), policy.or(others::policy), mode.or(others::mode));
    }

    public Level levelOrDefault() {
        return level.orElse(Level.BACKWARD);
    }

    public Policy policyOrDefault() {
        return policy.orElse(Policy.STRICT);
    }

    public Mode modeOrDefault() {
        return mode.orElse(Mode.READWRITE);
    }

    /** Returns whether the level or the policy is set. The API calls these two the config. */
    public boolean hasConfig() {
        return level.isPresent() || policy.isPresent();
    }

    public RegistrySettings withoutConfig() {
        return new RegistrySettings(Optional.empty(), Optional.empty(), mode);
    }

    public RegistrySettings withMode(Optional<Mode> newMode) {
        return new RegistrySettings(level, policy, newMode);
    }
}
