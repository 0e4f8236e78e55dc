package io.tidemark.registry.subject;

import java.util.List;
import java.util.UUID;

/**
 * One version of a subject.
 *
 * @param fingerprint identifies the schema. The id does not, because an import can give one schema several ids.
 * @param looseFingerprint the same, without what code generators add to a schema
 * @param referencedIds the ids of the schemas that this one refers to directly
 * @param deleted whether the version is soft-deleted
 */
public record SubjectVersion(
        int number, int id, UUID fingerprint, UUID looseFingerprint, List<Integer> referencedIds, boolean deleted) {
    public SubjectVersion {
        referencedIds = List.copyOf(referencedIds);
    }

    public SubjectVersion withDeleted(boolean isDeleted) {
        return new SubjectVersion(number, id, fingerprint, looseFingerprint, referencedIds, isDeleted);
    }
}
