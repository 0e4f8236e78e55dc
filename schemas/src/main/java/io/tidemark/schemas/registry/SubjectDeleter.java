package io.tidemark.schemas.registry;

import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import java.util.List;
import java.util.Optional;

/**
 * Deletes versions in two steps: soft, then permanent. Their schemas stay readable by id, so that stored records can
 * still be decoded. Thread-safe.
 */
public final class SubjectDeleter {
    private final RegistryStore store;
    private final SubjectReader subjects;
    private final SubjectSettings settings;

    SubjectDeleter(RegistryStore store, SubjectReader subjects, SubjectSettings settings) {
        this.store = store;
        this.subjects = subjects;
        this.settings = settings;
    }

    /** Deletes all versions of a subject, and returns their numbers. A permanent delete also removes its settings. */
    public List<Integer> deleteSubject(String name, boolean permanent) {
        return store.change(SubjectNames.check(name), subject -> {
            boolean isLive =
                    !SubjectReader.requireVersions(subject, true).liveVersions().isEmpty();
            String what = "The subject " + SchemaException.quoted(name);
            if (permanent && isLive) {
                throw SchemaError.SUBJECT_NOT_SOFT_DELETED.exception(notSoftDeleted(what));
            }
            if (!permanent && !isLive) {
                throw SchemaError.SUBJECT_SOFT_DELETED.exception(softDeleted(what));
            }
            List<SubjectVersion> versions = subject.versions(permanent);
            Subject rest = delete(subject, versions, permanent);
            return new RegistryStore.Change<>(
                    permanent ? Subject.unused(name) : rest,
                    versions.stream().map(SubjectVersion::number).toList());
        });
    }

    /**
     * Deletes one version, and returns its number.
     *
     * @param number a number, or {@link SchemaDefinition#LATEST}
     */
    public int deleteVersion(String name, int number, boolean permanent) {
        return store.change(SubjectNames.check(name), subject -> {
            SubjectVersion version =
                    SubjectReader.version(subject, number, permanent || number != SchemaDefinition.LATEST);
            String what = "Version " + version.number() + " of the subject " + SchemaException.quoted(name);
            if (permanent && !version.deleted()) {
                throw SchemaError.VERSION_NOT_SOFT_DELETED.exception(notSoftDeleted(what));
            }
            if (!permanent && version.deleted()) {
                throw SchemaError.VERSION_SOFT_DELETED.exception(softDeleted(what));
            }
            return new RegistryStore.Change<>(delete(subject, List.of(version), permanent), version.number());
        });
    }

    private Subject delete(Subject subject, List<SubjectVersion> versions, boolean permanent) {
        settings.requireWritable(subject);
        Optional<SubjectReader.Entry> referrer = subjects.referrers(subject.name(), versions, permanent)
                .filter(entry -> !(entry.subject().equals(subject.name()) && versions.contains(entry.version())))
                .findFirst();
        if (referrer.isPresent()) {
            throw SchemaError.STILL_REFERENCED.exception("Version "
                    + referrer.get().version().number()
                    + " of the subject " + SchemaException.quoted(referrer.get().subject()) + " refers to "
                    + SchemaException.quoted(subject.name()) + ". Delete that version "
                    + (permanent ? "permanently " : "") + "first.");
        }
        return permanent
                ? subject.without(versions)
                : subject.with(versions.stream()
                        .map(version -> version.withDeleted(true))
                        .toList());
    }

    private static String notSoftDeleted(String what) {
        return what + " is not soft-deleted. Delete it without permanent=true first.";
    }

    private static String softDeleted(String what) {
        return what + " is already soft-deleted. To delete it permanently, add permanent=true.";
    }
}
