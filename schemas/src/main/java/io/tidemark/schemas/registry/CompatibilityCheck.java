package io.tidemark.schemas.registry;

import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.subject.RegistrySettings;
import io.tidemark.subject.StoredSchema;
import io.tidemark.subject.Subject;
import io.tidemark.subject.SubjectVersion;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Compares a new schema with earlier versions, in the directions that the settings ask for. */
record CompatibilityCheck(SchemaLookup lookup, RegistrySettings settings) {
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
        return candidate
                .source()
                .withParsed(parsed -> versions.stream()
                        .flatMap(version -> messages(parsed, version))
                        .limit(Conflicts.MAX)
                        .toList());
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
                        ? describe(candidate, earlier, "The new schema cannot read data of " + name)
                        : Stream.empty(),
                level.isForward()
                        ? describe(
                                earlier,
                                candidate,
                                "Version " + version.number() + " cannot read data of the new schema")
                        : Stream.empty());
    }

    private Stream<String> describe(ParsedSchema reader, ParsedSchema writer, String opening) {
        return reader.conflictsReading(writer, settings.policyOrDefault()).list().stream()
                .map(conflict -> opening + " " + conflict + ".");
    }
}
