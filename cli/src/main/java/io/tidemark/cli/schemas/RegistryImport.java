package io.tidemark.cli.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.RegistryClient;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.wire.SchemaReferenceData;
import io.tidemark.wire.SubjectVersionData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Copies the versions and configs of another registry, with their ids. What the target refuses is reported, and the
 * rest is copied. A subject is in the mode IMPORT only if it gets new versions, and only until the end of the run.
 */
final class RegistryImport {
    private static final String IMPORT = RegistrySettings.Mode.IMPORT.name();

    record Result(int subjects, int copied, int present, List<String> problems) {}

    private record Version(String subject, int number) {
        @Override
        public String toString() {
            return "version " + number + " of " + subject;
        }
    }

    private final RegistryClient source;
    private final RegistryClient target;
    private final Set<Version> visited = new HashSet<>();
    /** The versions that the target has now. Each comes before those that it refers to. */
    private final Deque<Version> stored = new ArrayDeque<>();
    /** The subjects that this run has put into the mode IMPORT, with the own modes that they had. */
    private final Map<String, Optional<String>> opened = new LinkedHashMap<>();

    private final Map<String, List<Integer>> numbersBefore = new HashMap<>();
    private final List<String> problems = new ArrayList<>();

    RegistryImport(RegistryClient source, RegistryClient target) {
        this.source = source;
        this.target = target;
    }

    Result run() {
        List<String> subjects = source.subjects(true);
        Set<Version> deleted = new HashSet<>();
        try {
            copyConfig(Optional.empty());
            for (String subject : subjects) {
                attempt("the subject " + subject, () -> deleted.addAll(copySubject(subject)));
            }
            stored.stream()
                    .filter(deleted::contains)
                    .forEach(version -> attempt("the deletion of " + version, () -> delete(version)));
        } finally {
            opened.forEach(this::close);
        }
        int present = (int) stored.stream().filter(this::wasPresent).count();
        return new Result(subjects.size(), stored.size() - present, present, problems);
    }

    /** Returns the versions that are soft-deleted in the source. */
    private List<Version> copySubject(String subject) {
        // An earlier run may have stopped before it could end the import.
        if (target.ownMode(subject).filter(IMPORT::equals).isPresent()) {
            opened.putIfAbsent(subject, Optional.empty());
        }
        List<Integer> all = source.versions(subject, true);
        Set<Integer> live = Set.copyOf(source.versions(subject, false));
        all.forEach(number -> copy(new Version(subject, number), 0));
        copyConfig(Optional.of(subject));
        return all.stream()
                .filter(number -> !live.contains(number))
                .map(number -> new Version(subject, number))
                .toList();
    }

    private void copy(Version version, int depth) {
        if (depth > SchemaLimits.MAX_REFERENCES || !visited.add(version)) {
            return;
        }
        attempt(version.toString(), () -> {
            JsonNode schema = source.versionAsSent(version.subject(), String.valueOf(version.number()));
            SubjectVersionData known = source.read(schema);
            if (known.id() < 1 || known.version() != version.number()) {
                problems.add("Cannot copy " + version
                        + ": the source registry returned an id below 1, or a different version.");
                return;
            }
            for (SchemaReferenceData reference : known.references()) {
                copy(new Version(reference.subject(), reference.version()), depth + 1);
            }
            if (!wasPresent(version)) {
                open(version.subject());
            }
            // For a version that is there, this only checks that it has the same schema and id.
            register(version, schema);
            stored.addFirst(version);
        });
    }

    private void register(Version version, JsonNode schema) {
        try {
            target.register(version.subject(), schema);
        } catch (ApiRefusal e) {
            if (!e.is(SchemaError.NOT_PERMITTED) || opened.containsKey(version.subject())) {
                throw e;
            }
            // In the mode IMPORT, the target says how its version differs.
            open(version.subject());
            target.register(version.subject(), schema);
        }
    }

    private boolean wasPresent(Version version) {
        return numbersBefore
                .computeIfAbsent(version.subject(), subject -> target.versions(subject, true))
                .contains(version.number());
    }

    /** Each setting has its own request, so that a refused one does not hold back the others. */
    private void copyConfig(Optional<String> subject) {
        String path = RegistryClient.settingPath("config", subject);
        String owner = subject.orElse("the registry");
        attempt(
                "the config of " + owner,
                () -> source.find(path).ifPresent(config -> {
                    JsonNode present = target.find(path).orElse(MissingNode.getInstance());
                    config.forEachEntry((name, value) -> {
                        if (!value.equals(present.get(name))) {
                            JsonNode setting =
                                    JsonNodeFactory.instance.objectNode().set(name, value);
                            attempt(
                                    "the setting " + name + " of " + owner,
                                    () -> target.json(
                                            ApiCall.json("PUT", path, setting).repeatable()));
                        }
                    });
                }));
    }

    private void delete(Version version) {
        target.deleteUnlessDone(
                RegistryClient.subjectPath(version.subject()) + "/versions/" + version.number(),
                SchemaError.VERSION_SOFT_DELETED);
    }

    private void open(String subject) {
        if (!opened.containsKey(subject)) {
            Optional<String> before = target.ownMode(subject).filter(mode -> !mode.equals(IMPORT));
            target.setMode(Optional.of(subject), IMPORT);
            opened.put(subject, before);
        }
    }

    private void close(String subject, Optional<String> modeBefore) {
        modeBefore.ifPresentOrElse(
                mode -> target.setMode(Optional.of(subject), mode),
                () -> target.deleteUnlessDone(
                        RegistryClient.settingPath("mode", Optional.of(subject)), SchemaError.NO_OWN_MODE));
    }

    /** Notes a refusal that concerns only this step. A missing login or right ends the import. */
    private void attempt(String what, Runnable step) {
        try {
            step.run();
        } catch (ApiRefusal e) {
            if (e.status() == 401 || e.status() == 403) {
                throw e;
            }
            problems.add("Cannot copy " + what + ": " + e.getMessage());
        }
    }
}
