package io.tidemark.api.http;

import java.util.Map;
import java.util.Optional;

/** Looks up the fixed words of the API, such as {@code read_committed}. A client may type them in any letter case. */
public final class Words {
    private Words() {}

    public static <T> Optional<T> find(Map<String, T> meanings, String word) {
        return Optional.ofNullable(meanings.get(word))
                .or(() -> meanings.entrySet().stream()
                        .filter(meaning -> meaning.getKey().equalsIgnoreCase(word))
                        .map(Map.Entry::getValue)
                        .findAny());
    }
}
