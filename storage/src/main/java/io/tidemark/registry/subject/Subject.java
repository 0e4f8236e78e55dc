package io.tidemark.registry.subject;

import static java.util.stream.Collectors.toSet;

import io.tidemark.common.ResultOrError;
import io.tidemark.topic.TopicName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A name with versions of a schema. A name that was never used is a subject without versions.
 *
 * @param versions by rising number, including the soft-deleted ones
 */
public record Subject(String name, RegistrySettings settings, List<SubjectVersion> versions) {
    /** The name that stands for the whole registry. It has settings, but never versions. */
    public static final String GLOBAL = "";

    private static final String KEY_SUFFIX = "-key";
    private static final String VALUE_SUFFIX = "-value";

    public Subject {
        versions = versions.stream()
                .sorted(Comparator.comparingInt(SubjectVersion::number))
                .toList();
    }

    public static Subject unused(String name) {
        return new Subject(name, RegistrySettings.NONE, List.of());
    }

    public static String forKeysOf(TopicName topic) {
        return topic.value() + KEY_SUFFIX;
    }

    public static String forValuesOf(TopicName topic) {
        return topic.value() + VALUE_SUFFIX;
    }

    /** Returns T for the subjects {@code T-key} and {@code T-value}, if a topic can have the name T. */
    public static Optional<String> topicOf(String subject) {
        return Stream.of(KEY_SUFFIX, VALUE_SUFFIX)
                .filter(subject::endsWith)
                .map(suffix -> subject.substring(0, subject.length() - suffix.length()))
                .filter(topic -> TopicName.parse(topic) instanceof ResultOrError.Success)
                .findFirst();
    }

    public boolean isUnused() {
        return versions.isEmpty() && settings.equals(RegistrySettings.NONE);
    }

    public List<SubjectVersion> liveVersions() {
        return versions(false);
    }

    public List<SubjectVersion> versions(boolean includeDeleted) {
        return versions.stream()
                .filter(version -> includeDeleted || !version.deleted())
                .toList();
    }

    /** Returns the live version with the highest number. */
    public Optional<SubjectVersion> latest() {
        return liveVersions().stream().reduce((_, later) -> later);
    }

    /** Returns the version with this number, even if it is soft-deleted. */
    public Optional<SubjectVersion> version(int number) {
        return versions.stream().filter(version -> version.number() == number).findFirst();
    }

    /** Returns the newest live version that has this schema. */
    public Optional<SubjectVersion> liveVersionOf(UUID fingerprint) {
        return versions.stream()
                .filter(version -> !version.deleted() && version.fingerprint().equals(fingerprint))
                .reduce((_, later) -> later);
    }

    public Subject with(RegistrySettings newSettings) {
        return new Subject(name, newSettings, versions);
    }

    /** Adds versions. Each replaces the version with its number, if there is one. */
    public Subject with(List<SubjectVersion> added) {
        return new Subject(
                name,
                settings,
                Stream.concat(without(added).versions.stream(), added.stream()).toList());
    }

    public Subject without(List<SubjectVersion> removed) {
        Set<Integer> numbers = removed.stream().map(SubjectVersion::number).collect(toSet());
        return new Subject(
                name,
                settings,
                versions.stream()
                        .filter(version -> !numbers.contains(version.number()))
                        .toList());
    }
}
