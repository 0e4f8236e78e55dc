package io.tidemark.api.json;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A kind of change that a request, or a declared topic, agrees to in its list {@code allow}. */
public enum Consent {
    LOWER_RETENTION,
    OTHER_CLEANUP_POLICY,
    MORE_PARTITIONS;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns empty if the object has no such list. An empty list agrees to nothing. */
    public static Optional<Set<Consent>> allowedIn(JsonFieldReader object) {
        return object.value("allow")
                .map(present -> object.list("allow", values().length).stream()
                        .map(word -> Arrays.stream(values())
                                .filter(consent -> consent.word().equals(word.textValue()))
                                .findFirst()
                                .orElseThrow(() -> object.invalid(
                                        "allow",
                                        Arrays.stream(values())
                                                .map(Consent::word)
                                                .collect(Collectors.joining(", ", "can only have ", "")))))
                        .collect(Collectors.toSet()));
    }
}
