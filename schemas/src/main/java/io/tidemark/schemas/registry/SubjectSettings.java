package io.tidemark.schemas.registry;

import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.RegistrySettings.Mode;
import io.tidemark.registry.subject.Subject;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import java.util.Optional;
import java.util.function.Function;

/** Reads and changes the settings of a subject, or those of the registry for {@link Subject#GLOBAL}. Thread-safe. */
public final class SubjectSettings {
    private final RegistryStore store;
    private final SubjectQuota quota;

    SubjectSettings(RegistryStore store, SubjectQuota quota) {
        this.store = store;
        this.quota = quota;
    }

    /** Returns only what is set for this subject itself. */
    public RegistrySettings own(String subject) {
        return store.subject(subject).settings();
    }

    /** Returns the settings that apply to a subject with these own settings. */
    public RegistrySettings effective(RegistrySettings own) {
        RegistrySettings global = own(Subject.GLOBAL);
        RegistrySettings merged = own.or(global);
        return global.modeOrDefault() == Mode.READONLY_OVERRIDE ? merged.withMode(global.mode()) : merged;
    }

    /** Sets the level and the policy, as far as they are given. */
    public void configure(
            String name, Optional<RegistrySettings.Level> level, Optional<RegistrySettings.Policy> policy) {
        change(name, subject -> {
            requireWritable(subject);
            return new RegistrySettings(level, policy, Optional.empty()).or(subject.settings());
        });
    }

    /** Removes the level and the policy. Returns the settings before the change. */
    public RegistrySettings removeConfig(String name) {
        return change(name, subject -> {
            if (!subject.settings().hasConfig() && !name.equals(Subject.GLOBAL)) {
                throw noOwnConfig(name);
            }
            requireWritable(subject);
            return subject.settings().withoutConfig();
        });
    }

    /** Sets the mode. */
    public void setMode(String name, Mode mode) {
        change(name, subject -> subject.settings().withMode(Optional.of(mode)));
    }

    /** Removes the mode. Returns the settings before the change. */
    public RegistrySettings removeMode(String name) {
        return change(name, subject -> {
            if (subject.settings().mode().isEmpty() && !name.equals(Subject.GLOBAL)) {
                throw noOwnMode(name);
            }
            return subject.settings().withMode(Optional.empty());
        });
    }

    private RegistrySettings change(String name, Function<Subject, RegistrySettings> newSettings) {
        return store.change(name, subject -> {
            Subject changed = subject.with(newSettings.apply(subject));
            if (!changed.isUnused()) {
                quota.requireCapacityFor(subject);
            }
            return new RegistryStore.Change<>(changed, subject.settings());
        });
    }

    /** @throws SchemaException if the mode of the subject allows no change */
    void requireWritable(Subject subject) {
        Mode mode = effective(subject.settings()).modeOrDefault();
        if (mode.isReadOnly()) {
            throw wrongMode(subject.name(), mode, "Set it to READWRITE first.");
        }
    }

    static SchemaException wrongMode(String subject, Mode mode, String advice) {
        String owner =
                subject.equals(Subject.GLOBAL) ? "The registry" : "The subject " + SchemaException.quoted(subject);
        return SchemaError.NOT_PERMITTED.exception(owner + " is in " + mode + " mode. " + advice);
    }

    public static SchemaException noOwnConfig(String subject) {
        return SchemaError.NO_OWN_CONFIG.exception(
                "The subject " + SchemaException.quoted(subject) + " has no config of its own.");
    }

    public static SchemaException noOwnMode(String subject) {
        return SchemaError.NO_OWN_MODE.exception(
                "The subject " + SchemaException.quoted(subject) + " has no mode of its own.");
    }
}
