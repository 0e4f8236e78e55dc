package io.tidemark.schemas.registry;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.CpuLimitException;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.SchemaLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Compares a new schema with earlier versions, in the directions that the settings ask for.
 *
 * <p>Checks of large schemas wait for each other's memory, and hold their threads meanwhile. So only one check of a
 * process may be <i>slow</i>, and go on after {@link #FIRST_TURN}. No large one begins beside it.
 *
 * @param slowCheck has one permit
 */
record CompatibilityCheck(SchemaLookup lookup, RegistrySettings settings, Semaphore slowCheck) {
    private static final Duration FIRST_TURN = Duration.ofSeconds(1);

    /** Returns the versions of a subject that a new one must be compatible with, newest first. */
    List<SubjectVersion> relevantVersions(Subject subject) {
        return subject.liveVersions().stream()
                .sorted(Comparator.comparingInt(SubjectVersion::number).reversed())
                .limit(settings.levelOrDefault().isTransitive() ? Long.MAX_VALUE : 1)
                .toList();
    }

    /** Returns at most ten messages, each with version, path and cause; none if the schema is compatible. */
    List<String> messages(Candidate candidate, List<SubjectVersion> versions) {
        if (versions.isEmpty() || settings.levelOrDefault() == RegistrySettings.Level.NONE) {
            return List.of();
        }
        Run run = new Run(candidate.source(), versions.iterator());
        try {
            do {
                SchemaLimits.checkCpuTime("Compare with fewer versions: delete old ones, or choose a compatibility"
                        + " level that is not transitive.");
                run.requireMayBegin();
            } while (candidate.source().withParsed(run::takeTurn));
            return run.messages.stream().limit(Conflicts.MAX).toList();
        } finally {
            slowCheck.release(run.isSlow ? 1 : 0);
        }
    }

    /** One check. It gives its memory back between its turns. */
    private final class Run {
        private final SchemaSource source;
        private final Iterator<SubjectVersion> left;
        private final List<String> messages = new ArrayList<>();
        private boolean isSlow;

        Run(SchemaSource source, Iterator<SubjectVersion> left) {
            this.source = source;
            this.left = left;
        }

        void requireMayBegin() {
            if (!isSlow && source.isLarge() && slowCheck.availablePermits() == 0) {
                throw CpuLimitException.busy();
            }
        }

        /** Returns whether it needs another turn. */
        boolean takeTurn(ParsedSchema candidate) {
            requireMayBegin();
            Duration end = CpuBudget.used().plus(isSlow ? CpuLimit.SHORT : FIRST_TURN);
            do {
                messages(candidate, left.next()).forEach(messages::add);
                if (!left.hasNext() || messages.size() >= Conflicts.MAX) {
                    return false;
                }
            } while (CpuBudget.used().compareTo(end) < 0);
            isSlow = isSlow || slowCheck.tryAcquire();
            if (!isSlow) {
                throw CpuLimitException.busy();
            }
            return true;
        }
    }

    private Stream<String> messages(ParsedSchema candidate, SubjectVersion version) {
        StoredSchema stored = lookup.existing(version.id());
        String name = "version " + version.number();
        if (stored.content().type() != candidate.type()) {
            return Stream.of("The new schema has the type " + candidate.type() + ", and " + name + " has the type "
                    + stored.content().type() + ".");
        }
        ParsedSchema earlier = lookup.parsed(stored);
        RegistrySettings.Level level = settings.levelOrDefault();
        return Stream.concat(
                level.isBackward()
                        ? describe(candidate, earlier, "The new schema cannot read data written with " + name)
                        : Stream.empty(),
                level.isForward()
                        ? describe(
                                earlier,
                                candidate,
                                "Version " + version.number() + " cannot read data written with the new schema")
                        : Stream.empty());
    }

    private Stream<String> describe(ParsedSchema reader, ParsedSchema writer, String opening) {
        return reader.conflictsReading(writer, settings.policyOrDefault()).list().stream()
                .map(conflict -> opening + " " + conflict + ".");
    }
}
