package io.tidemark.schemas.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaReference;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.ParsedSchema;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Computes what identifies a schema. Stored hashes depend on every byte here.
 *
 * @param hashOfId gives the hash of a referenced schema. After a permanent delete, the same subject and version can
 *     mean another schema, so they alone are not enough.
 */
record SchemaHash(SchemaDefinition definition, List<SchemaContent.Link> links, IntFunction<Bytes> hashOfId) {
    /** Gives the hash that a schema would have with any metadata. It does not keep the parsed schema in memory. */
    interface ByMetadata {
        Bytes with(Optional<String> metadata);
    }

    Bytes exact(ParsedSchema parsed) {
        return exactByMetadata(parsed).with(definition.metadata());
    }

    ByMetadata exactByMetadata(ParsedSchema parsed) {
        return hashes(parsed.normalForm(), _ -> true);
    }

    /** Returns the hash without what code generators add, and without references that the parser does not need. */
    Bytes loose(ParsedSchema parsed) {
        return looseByMetadata(parsed).with(definition.metadata());
    }

    ByMetadata looseByMetadata(ParsedSchema parsed) {
        return hashes(parsed.looseForm(), name -> !parsed.isBuiltIn(name));
    }

    /** Returns the hash that a lookup tries last. The form of an Avro schema has all that it refers to. */
    Bytes ofLookup(ParsedSchema parsed) {
        return hashes(parsed.lookupForm(), name -> parsed.type() != SchemaType.AVRO && !parsed.isBuiltIn(name))
                .with(definition.metadata());
    }

    private ByMetadata hashes(Bytes form, Predicate<String> countsReference) {
        List<SchemaContent.Link> counted = links.stream()
                .filter(link -> countsReference.test(link.reference().name()))
                .toList();
        return metadata -> hash(form, metadata, counted);
    }

    private Bytes hash(Bytes form, Optional<String> metadata, List<SchemaContent.Link> counted) {
        MessageDigest digest = digest("SHA-256");
        add(digest, Bytes.utf8(definition.type().name()));
        add(digest, form);
        add(
                digest,
                Bytes.utf8(
                        metadata.map(JsonText::read).map(JsonText::normalForm).orElse("")));
        counted.stream()
                .sorted(Comparator.comparing(link -> link.reference().name()))
                .forEachOrdered(link -> {
                    add(digest, Bytes.utf8(link.reference().name()));
                    add(digest, Bytes.utf8(link.reference().subject()));
                    digest.update(bigEndian(link.reference().version()));
                    add(digest, hashOfId.apply(link.id()));
                });
        return Bytes.wrap(digest.digest());
    }

    private static void add(MessageDigest digest, Bytes part) {
        digest.update(bigEndian(part.size()));
        digest.update(part.asByteBuffer());
    }

    /** Returns the GUID that Confluent's registry gives a schema, for an import that brings none. */
    static UUID confluentGuid(SchemaDefinition definition) {
        MessageDigest digest = digest("MD5");
        digest.update(definition.text().getBytes(UTF_8));
        for (SchemaReference reference : definition.references()) {
            digest.update(reference.name().getBytes(UTF_8));
            digest.update(reference.subject().getBytes(UTF_8));
            digest.update(bigEndian(reference.version()));
        }
        return SchemaContent.fingerprintOf(Bytes.wrap(digest.digest()));
    }

    private static byte[] bigEndian(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has " + algorithm, e);
        }
    }
}
