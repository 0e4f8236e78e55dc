package io.tidemark.schemas.registry;

import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.RegistrySettings.Mode;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;

/** Adds versions to subjects. A registration commits with one conditional write of its subject. Thread-safe. */
public final class Registrar {
    private final RegistryStore store;
    private final SchemaLookup lookup;
    private final SubjectSettings settings;
    private final SubjectQuota quota;
    private final SchemaIds ids;
    private final Semaphore slowCheck = new Semaphore(1);

    /** What a schema is called in the registry that it is imported from. Without a version, it gets the next one. */
    public record Origin(int id, Optional<Integer> version, Optional<UUID> guid) {}

    Registrar(RegistryStore store, SchemaLookup lookup, SubjectSettings settings, SubjectQuota quota) {
        this.store = store;
        this.lookup = lookup;
        this.settings = settings;
        this.quota = quota;
        this.ids = new SchemaIds(store, lookup);
    }

    /**
     * Returns the live version that has this schema. If there is none, adds the schema as the next version. A schema
     * without metadata gets that of the latest version.
     */
    public SubjectVersion register(String name, SchemaDefinition definition) {
        SubjectNames.check(name);
        Candidate candidate = candidateOf(definition);
        return store.change(
                name,
                subject -> known(subject, definition, candidate)
                        .map(known -> new RegistryStore.Change<>(subject, known))
                        .orElseGet(() -> addChecked(
                                subject,
                                definition
                                        .inheriting(subject, lookup)
                                        .map(heir -> candidateOf(heir.renumbered(nextNumber(subject))))
                                        .orElse(candidate))));
    }

    private Candidate candidateOf(SchemaDefinition definition) {
        return Candidate.of(definition, /* allowsDeleted= */ false, lookup);
    }

    private Optional<SubjectVersion> known(Subject subject, SchemaDefinition definition, Candidate candidate) {
        Spellings spellings = new Spellings(lookup, definition, candidate);
        return subject.liveVersionOf(candidate.content().fingerprint())
                .or(() -> spellings.withMetadataIn(
                        subject, /* includeDeleted= */ false, SchemaHash::exactByMetadata, SubjectVersion::fingerprint))
                .or(() -> spellings.storedEarlierIn(subject.liveVersions()));
    }

    private RegistryStore.Change<SubjectVersion> addChecked(Subject subject, Candidate candidate) {
        RegistrySettings effective = settings.effective(subject.settings());
        if (effective.modeOrDefault() != Mode.READWRITE) {
            throw SubjectSettings.wrongMode(
                    subject.name(),
                    effective.modeOrDefault(),
                    "Registering a schema without an id requires READWRITE mode.");
        }
        CompatibilityCheck check = new CompatibilityCheck(lookup, effective, slowCheck);
        List<String> messages = check.messages(candidate, check.relevantVersions(subject));
        if (!messages.isEmpty()) {
            throw SchemaError.INCOMPATIBLE.exception("The schema is incompatible with the subject "
                    + SchemaException.quoted(subject.name()) + ", whose compatibility level is "
                    + effective.levelOrDefault() + ". " + String.join(" ", messages));
        }
        int number = nextNumber(subject);
        requireCapacity(subject, candidate, number);
        return add(subject, candidate.asVersion(number, ids.idOf(candidate.content())));
    }

    /**
     * Adds a version with the id that it has in another registry, without a check of compatibility. Needs the mode
     * IMPORT, unless the subject has that version already. Such a version stays as it is, even if it is soft-deleted.
     */
    public SubjectVersion importVersion(String name, SchemaDefinition definition, Origin origin) {
        SubjectNames.check(name);
        Candidate candidate =
                Candidate.of(definition, /* allowsDeleted= */ true, lookup).asStored(origin.id(), definition, lookup);
        UUID guid = origin.guid().orElseGet(() -> SchemaHash.confluentGuid(definition));
        StoredSchema schema = new StoredSchema(origin.id(), guid, candidate.content());
        return store.change(name, subject -> addImported(subject, candidate, schema, origin.version()));
    }

    private RegistryStore.Change<SubjectVersion> addImported(
            Subject subject, Candidate candidate, StoredSchema schema, Optional<Integer> givenNumber) {
        Optional<SubjectVersion> known = subject.versions().stream()
                .filter(version ->
                        givenNumber.map(number -> number == version.number()).orElse(!version.deleted()))
                .filter(version -> version.id() == schema.id()
                        && version.fingerprint().equals(schema.content().fingerprint()))
                .findFirst();
        Mode mode = settings.effective(subject.settings()).modeOrDefault();
        if (known.isPresent()) {
            if (mode == Mode.IMPORT) {
                ids.addImported(schema); // The GUID may be new.
            }
            return new RegistryStore.Change<>(subject, known.get());
        }
        if (mode != Mode.IMPORT) {
            throw SubjectSettings.wrongMode(
                    subject.name(), mode, "Registering a schema with an id requires IMPORT mode.");
        }
        int number = givenNumber.orElseGet(() -> nextNumber(subject));
        if (subject.version(number).isPresent()) {
            throw SchemaError.NOT_PERMITTED.exception("Version " + number + " of the subject "
                    + SchemaException.quoted(subject.name()) + " already exists with a different schema or id.");
        }
        requireCapacity(subject, candidate, number);
        ids.addImported(schema);
        return add(subject, candidate.asVersion(number, schema.id()));
    }

    /**
     * Returns why a schema is incompatible; nothing if it is compatible. Changes nothing.
     *
     * @param version the version to compare with; empty for those that a registration compares with
     */
    public List<String> check(Subject subject, Optional<SubjectVersion> version, SchemaDefinition definition) {
        Candidate candidate = candidateOf(definition);
        if (version.isEmpty() && known(subject, definition, candidate).isPresent()) {
            return List.of();
        }
        CompatibilityCheck check = new CompatibilityCheck(lookup, settings.effective(subject.settings()), slowCheck);
        return check.messages(candidate, version.map(List::of).orElseGet(() -> check.relevantVersions(subject)));
    }

    private static int nextNumber(Subject subject) {
        int highest = subject.versions().stream()
                .mapToInt(SubjectVersion::number)
                .max()
                .orElse(0);
        if (highest == Integer.MAX_VALUE) {
            throw SchemaError.BAD_VERSION.exception("The subject has the highest possible version, " + highest + ".");
        }
        return highest + 1;
    }

    /** Checks the limits before an id is used up. */
    private void requireCapacity(Subject subject, Candidate candidate, int number) {
        Subject larger = subject.with(List.of(candidate.asVersion(number, Integer.MAX_VALUE)));
        if (larger.versions().size() > SchemaLimits.MAX_VERSIONS || !RegistryStore.fits(larger)) {
            throw SchemaError.TOO_LARGE.exception(
                    "The subject " + SchemaException.quoted(subject.name()) + " has reached its limit with "
                            + subject.versions().size() + " versions. Permanently delete old versions.");
        }
        quota.requireCapacityFor(subject);
    }

    private static RegistryStore.Change<SubjectVersion> add(Subject subject, SubjectVersion version) {
        return new RegistryStore.Change<>(subject.with(List.of(version)), version);
    }
}
