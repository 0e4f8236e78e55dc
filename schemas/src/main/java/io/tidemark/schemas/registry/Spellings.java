package io.tidemark.schemas.registry;

import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Finds the version that has a candidate in another spelling. The stored fingerprints can never change, so this parses the
 * texts of the versions again, as a client gets them. Use it only after the fingerprints have found nothing.
 */
record Spellings(SchemaLookup lookup, SchemaDefinition definition, Candidate candidate) {
    /** Prefers a live version, and then a newer one. */
    static final Comparator<SubjectVersion> PREFERRED = Comparator.comparing(
                    (SubjectVersion version) -> !version.deleted())
            .thenComparingInt(SubjectVersion::number);

    /** Ignores the order that Protobuf clients change, and whether Avro's references are written out. */
    Optional<SubjectVersion> reorderedIn(List<SubjectVersion> versions) {
        boolean hasLinks = !candidate.content().links().isEmpty();
        return find(
                versions.stream()
                        .filter(version -> switch (definition.type()) {
                            case PROTOBUF -> true;
                            case AVRO -> hasLinks || !version.referencedIds().isEmpty();
                            case JSON -> false;
                        })
                        .toList(),
                SchemaHash::ofLookup);
    }

    /**
     * Ignores the metadata of the versions, if the candidate would inherit some. Each version may have inherited other
     * metadata, which its clients do not know.
     */
    Optional<SubjectVersion> withMetadataIn(
            Subject subject,
            boolean includeDeleted,
            BiFunction<SchemaHash, ParsedSchema, SchemaHash.ByMetadata> hashOf,
            Function<SubjectVersion, UUID> fingerprintOf) {
        if (definition.inheriting(subject, lookup).isEmpty()) {
            return Optional.empty();
        }
        SchemaHash.ByMetadata hashes =
                candidate.source().withParsed(parsed -> hashOf.apply(hash(definition, candidate.content()), parsed));
        return subject.versions(includeDeleted).stream()
                .sorted(PREFERRED.reversed())
                .filter(version -> {
                    SchemaLimits.checkCpuTime(
                            "Send the schema with its metadata, or delete old versions of the subject.");
                    Bytes hash =
                            hashes.with(lookup.existing(version.id()).content().metadata());
                    return SchemaContent.fingerprintOf(hash).equals(fingerprintOf.apply(version));
                })
                .findFirst();
    }

    /** Releases up to 0.4.0 gave a text with a map before a message another fingerprint. Such a text is no new version. */
    Optional<SubjectVersion> storedEarlierIn(List<SubjectVersion> versions) {
        return !versions.isEmpty() && hasMapBesideMessage() ? find(versions, SchemaHash::exact) : Optional.empty();
    }

    /** Returns what to add to the message that no version has the candidate. */
    String advice() {
        if (candidate.isRenumbered()) {
            return " With normalize=true, map entry types do not count as messages."
                    + " Register the schema with normalize=true as well.";
        }
        return hasMapBesideMessage()
                ? " If a map is declared before a nested message, the .proto text and its generated"
                        + " code count as two different schemas. Declare maps after nested messages, or let"
                        + " the client register its schema."
                : "";
    }

    private boolean hasMapBesideMessage() {
        return definition.type() == SchemaType.PROTOBUF
                && candidate.source().withParsed(parsed -> ((ProtobufSchema) parsed).hasMapBesideMessage());
    }

    private Optional<SubjectVersion> find(
            List<SubjectVersion> versions, BiFunction<SchemaHash, ParsedSchema, Bytes> hashOf) {
        if (versions.isEmpty()) {
            return Optional.empty();
        }
        Bytes wanted =
                candidate.source().withParsed(parsed -> hashOf.apply(hash(definition, candidate.content()), parsed));
        return versions.stream()
                .sorted(PREFERRED.reversed())
                .filter(version -> has(lookup.existing(version.id()), wanted, hashOf))
                .findFirst();
    }

    private boolean has(StoredSchema stored, Bytes wanted, BiFunction<SchemaHash, ParsedSchema, Bytes> hashOf) {
        SchemaLimits.checkCpuTime(
                "Send the schema exactly as the registry stores it, or delete old versions of the subject.");
        SchemaContent content = stored.content();
        if (content.type() != definition.type()) {
            return false;
        }
        // A client that sends no metadata does not know what its schema has inherited.
        SchemaDefinition other = new SchemaDefinition(
                content.type(),
                lookup.text(stored),
                List.of(),
                definition.metadata().flatMap(_ -> content.metadata()));
        // A text that release 0.4.0 has stored can hide that its descriptor counts the types of maps.
        Bytes descriptor = candidate.isRenumbered() ? content.descriptor() : Bytes.EMPTY;
        return lookup.source(other.type(), other.text(), descriptor, content.links())
                .withParsed(parsed -> hashOf.apply(hash(other, content), parsed))
                .equals(wanted);
    }

    private SchemaHash hash(SchemaDefinition schema, SchemaContent content) {
        return new SchemaHash(
                schema, content.links(), id -> lookup.existing(id).content().hash());
    }
}
