package io.tidemark.schemas.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds subjects and their versions. Always reads the store, so that it sees every finished change. Thread-safe. */
public final class SubjectReader {
    private final RegistryStore store;
    private final SchemaLookup lookup;

    /** A version with the name of its subject. */
    public record Entry(String subject, SubjectVersion version) {}

    SubjectReader(RegistryStore store, SchemaLookup lookup) {
        this.store = store;
        this.lookup = lookup;
    }

    /** Returns the subjects that have versions or settings, in the order of their names. */
    public Stream<Subject> withPrefix(String prefix) {
        // Clients write ":*:" for all contexts, and ":.:" for the default one, which is the only one here.
        String start = prefix.replaceFirst("^:[*.]:", "");
        return store.subjects().filter(subject -> subject.name().startsWith(start));
    }

    /** @throws SchemaException if the subject has no such versions */
    public Subject existing(String name, boolean includeDeleted) {
        return requireVersions(lookup.subject(name), includeDeleted);
    }

    static Subject requireVersions(Subject subject, boolean includeDeleted) {
        if (subject.versions(includeDeleted).isEmpty()) {
            throw SchemaError.NO_SUBJECT.exception(
                    "There is no subject " + SchemaException.quoted(subject.name()) + ".");
        }
        return subject;
    }

    /**
     * Returns a version of a subject.
     *
     * @param number a number, or {@link SchemaDefinition#LATEST}
     * @throws SchemaException if there is no such subject or version
     */
    public static SubjectVersion version(Subject subject, int number, boolean includeDeleted) {
        return requireVersions(subject, includeDeleted).versions(includeDeleted).stream()
                .filter(version -> number == SchemaDefinition.LATEST || version.number() == number)
                .reduce((_, later) -> later)
                .orElseThrow(() -> SchemaError.NO_VERSION.exception(
                        "The subject " + SchemaException.quoted(subject.name()) + " has no version " + number + "."));
    }

    /**
     * Returns the newest version that has this schema. If there is none, ignores what code generators add, and then tries
     * other {@link Spellings}.
     *
     * @throws SchemaException if there is no such subject or version
     */
    public SubjectVersion find(String name, SchemaDefinition definition, boolean includeDeleted) {
        Subject subject = existing(name, includeDeleted);
        List<SubjectVersion> versions = subject.versions(includeDeleted);
        Candidate candidate = candidateOf(definition);
        Spellings spellings = new Spellings(lookup, definition, candidate);
        return find(versions, candidate)
                .or(() -> spellings.withMetadataIn(
                        subject, includeDeleted, SchemaHash::exactByMetadata, SubjectVersion::fingerprint))
                .or(() -> spellings.withMetadataIn(
                        subject, includeDeleted, SchemaHash::looseByMetadata, SubjectVersion::looseFingerprint))
                .or(() -> spellings.reorderedIn(versions))
                .orElseThrow(() -> SchemaError.NO_SCHEMA.exception("The subject " + SchemaException.quoted(name)
                        + " has no version with this schema." + spellings.advice()));
    }

    private Candidate candidateOf(SchemaDefinition definition) {
        return Candidate.of(definition, /* allowsDeleted= */ true, lookup);
    }

    private static Optional<SubjectVersion> find(List<SubjectVersion> versions, Candidate candidate) {
        return newest(versions, SubjectVersion::fingerprint, candidate.content().fingerprint())
                .or(() -> newest(versions, SubjectVersion::looseFingerprint, candidate.looseFingerprint()));
    }

    /**
     * Returns the newest version whose metadata has all these properties.
     *
     * @throws SchemaException if there is no such subject or version
     */
    public SubjectVersion withProperties(String name, Map<String, String> properties, boolean includeDeleted) {
        return existing(name, includeDeleted).versions(includeDeleted).stream()
                .sorted(Comparator.comparingInt(SubjectVersion::number).reversed())
                .filter(version -> lookup.existing(version.id())
                        .content()
                        .metadata()
                        .filter(metadata -> has(JsonText.read(metadata).path("properties"), properties))
                        .isPresent())
                .findFirst()
                .orElseThrow(() -> SchemaError.NO_SCHEMA.exception(
                        "The subject " + SchemaException.quoted(name) + " has no version with this metadata."));
    }

    private static boolean has(JsonNode stored, Map<String, String> wanted) {
        SchemaLimits.checkCpuTime("The subject has many versions with large metadata: delete old ones.");
        return wanted.entrySet().stream()
                .allMatch(entry -> stored.hasNonNull(entry.getKey())
                        && stored.get(entry.getKey()).asText().equals(entry.getValue()));
    }

    private static Optional<SubjectVersion> newest(
            List<SubjectVersion> versions, Function<SubjectVersion, UUID> fingerprintOf, UUID wanted) {
        return versions.stream()
                .filter(version -> fingerprintOf.apply(version).equals(wanted))
                .max(Spellings.PREFERRED);
    }

    /** Returns the versions of all subjects. */
    public Stream<Entry> entries(boolean includeDeleted) {
        return store.subjects()
                .flatMap(subject ->
                        subject.versions(includeDeleted).stream().map(version -> new Entry(subject.name(), version)));
    }

    /** Returns the versions that refer to one of the given versions of a subject. Reads all subjects. */
    public Stream<Entry> referrers(String subject, List<SubjectVersion> versions, boolean includeDeleted) {
        Map<Integer, Integer> idsByNumber =
                versions.stream().collect(Collectors.toMap(SubjectVersion::number, SubjectVersion::id));
        Set<Integer> ids = Set.copyOf(idsByNumber.values());
        // The id alone is not enough, because other subjects can have the same schema.
        return entries(includeDeleted)
                .filter(entry -> entry.version().referencedIds().stream().anyMatch(ids::contains))
                .filter(entry -> lookup.existing(entry.version().id()).content().links().stream()
                        .map(SchemaContent.Link::reference)
                        .anyMatch(reference ->
                                reference.subject().equals(subject) && idsByNumber.containsKey(reference.version())));
    }
}
