package io.tidemark.schemas.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.common.Bytes;
import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaReference;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A schema from a request, after it was parsed. Its parsed form is not kept, because that can be large.
 *
 * @param looseFingerprint see {@link SubjectVersion#looseFingerprint}
 */
record Candidate(SchemaSource source, SchemaContent content, UUID looseFingerprint) {
    /**
     * Parses a schema.
     *
     * @param allowsDeleted whether it may refer to soft-deleted versions
     * @throws SchemaException if it is invalid or too large, or a reference does not exist
     */
    static Candidate of(SchemaDefinition definition, boolean allowsDeleted, SchemaLookup lookup) {
        if (utf8Size(definition.text()) + utf8Size(definition.metadata().orElse("")) > SchemaLimits.MAX_SCHEMA_BYTES) {
            throw SchemaError.TOO_LARGE.exception("The schema has more than " + SchemaLimits.MAX_SCHEMA_BYTES
                    + " bytes. Move parts of it into references.");
        }
        if (definition.references().size() > SchemaLimits.MAX_REFERENCES) {
            throw SchemaSource.tooManyReferences();
        }
        List<SchemaContent.Link> links = definition.references().stream()
                .map(reference -> link(reference, definition.type(), allowsDeleted, lookup))
                .toList();
        Candidate asGiven = of(definition, Bytes.EMPTY, links, lookup);
        if (!definition.normalizes() || definition.type() != SchemaType.PROTOBUF) {
            return asGiven;
        }
        return asGiven.source
                .withParsed(parsed -> ((ProtobufSchema) parsed).normalized(definition.text()))
                .map(descriptor -> of(definition, descriptor, links, lookup))
                .orElse(asGiven);
    }

    /** Returns whether its messages have other positions than in the text of the request. */
    boolean isRenumbered() {
        return !source.descriptor().isEmpty();
    }

    /**
     * Returns this Protobuf text with the descriptor that an id has for it, if any. Releases up to 0.4.0 numbered the
     * messages of a text differently, and their imports can be repeated.
     */
    Candidate asStored(int id, SchemaDefinition definition, SchemaLookup lookup) {
        if (content.type() != SchemaType.PROTOBUF) {
            return this;
        }
        return lookup.stored(id)
                .map(StoredSchema::content)
                .filter(stored -> stored.text().equals(definition.text())
                        && stored.links().equals(content.links()))
                .map(stored -> of(definition, stored.descriptor(), stored.links(), lookup))
                .orElse(this);
    }

    private static Candidate of(
            SchemaDefinition definition, Bytes descriptor, List<SchemaContent.Link> links, SchemaLookup lookup) {
        SchemaSource source = lookup.source(definition.type(), definition.text(), descriptor, links);
        SchemaHash hash = new SchemaHash(
                definition, links, id -> lookup.existing(id).content().hash());
        return source.withParsed(parsed -> new Candidate(
                source,
                content(definition, parsed, links, hash.exact(parsed)),
                SchemaContent.fingerprintOf(hash.loose(parsed))));
    }

    private static int utf8Size(String text) {
        requireUnicode(text);
        return text.getBytes(UTF_8).length;
    }

    /** A store would change half a surrogate pair. An escape in JSON can make one. */
    private static void requireUnicode(String text) {
        if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            throw SchemaException.badSchema("it is not valid Unicode.");
        }
    }

    private static SchemaContent.Link link(
            SchemaReference reference, SchemaType type, boolean allowsDeleted, SchemaLookup lookup) {
        SchemaLimits.checkName(reference.name());
        requireUnicode(reference.name());
        Subject subject = lookup.subject(reference.subject());
        SubjectVersion version = (reference.version() == SchemaDefinition.LATEST
                        ? subject.latest()
                        : subject.version(reference.version()))
                .filter(found -> allowsDeleted || !found.deleted())
                .orElseThrow(() -> badReference(reference, "does not exist. Register it first."));
        SchemaType referenced = lookup.existing(version.id()).content().type();
        if (referenced != type) {
            throw badReference(reference, "has the type " + referenced + ".");
        }
        return new SchemaContent.Link(
                new SchemaReference(reference.name(), reference.subject(), version.number()), version.id());
    }

    private static SchemaException badReference(SchemaReference reference, String cause) {
        return SchemaException.badSchema("it refers to version " + reference.version() + " of the subject "
                + SchemaException.quoted(reference.subject()) + ", which " + cause);
    }

    private static SchemaContent content(
            SchemaDefinition definition, ParsedSchema parsed, List<SchemaContent.Link> links, Bytes hash) {
        requireUnicode(parsed.text());
        // Text and descriptor may not fit into one item together. The text can be printed from the descriptor.
        Stream<String> texts = parsed.descriptor().isEmpty() ? Stream.of(parsed.text()) : Stream.of(parsed.text(), "");
        return texts.map(text -> new SchemaContent(
                        definition.type(), text, parsed.descriptor(), definition.metadata(), links, hash))
                .filter(RegistryStore::fits)
                .findFirst()
                .orElseThrow(() -> SchemaError.TOO_LARGE.exception(
                        "The schema is too large in its stored form. Move parts of it into references."));
    }

    SubjectVersion asVersion(int number, int id) {
        List<Integer> referencedIds =
                content.links().stream().map(SchemaContent.Link::id).distinct().toList();
        return new SubjectVersion(number, id, content.fingerprint(), looseFingerprint, referencedIds, false);
    }
}
