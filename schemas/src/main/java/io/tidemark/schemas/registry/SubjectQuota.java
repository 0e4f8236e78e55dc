package io.tidemark.schemas.registry;

import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.Subject;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number of subjects. Counting reads them all, so after a count, this process may add a tenth of the free
 * room without another one. Processes that add the last subjects at the same time can exceed the limit. Thread-safe.
 */
final class SubjectQuota {
    private final RegistryStore store;
    private final int maxSubjects;
    private final AtomicLong uncounted = new AtomicLong();

    SubjectQuota(RegistryStore store, int maxSubjects) {
        this.store = store;
        this.maxSubjects = maxSubjects;
    }

    /** @throws SchemaException if the subject is not in use yet, and there is no room for another one */
    void requireCapacityFor(Subject subject) {
        if (!subject.isUnused() || subject.name().equals(Subject.GLOBAL)) {
            return;
        }
        long knownCapacity = uncounted.getAndDecrement();
        if (knownCapacity > 0) {
            return;
        }
        long capacity = maxSubjects - store.subjects().count();
        if (capacity <= 0) {
            throw SchemaError.TOO_LARGE.exception(
                    "The registry has " + maxSubjects + " subjects, which is the limit. Delete some permanently.");
        }
        uncounted.set(capacity / 10);
    }
}
