package io.tidemark.topic;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the name that a user has probably meant. It is only for messages: nothing may act on it. */
public final class NearestName {
    /** A shorter text is a part of too many names. */
    private static final int MIN_PART = 3;

    private NearestName() {}

    /** Returns the sentence that names the nearest name, after a space. It is empty if no name is near, or one is equal. */
    public static String hint(String typed, Collection<String> names) {
        return names.contains(typed) ? "" : sentence(find(typed, names));
    }

    /** Works like {@link #hint}, for a name that may be new on purpose. It must be very near to get a hint. */
    public static String hintForNew(String typed, Collection<String> names) {
        return names.contains(typed) ? "" : sentence(bySlips(lower(typed), names, Math.min(2, typed.length() / 4)));
    }

    /** Returns the name with the fewest slips of typing, or else one that has the text in it, or with which it begins. */
    public static Optional<String> find(String typed, Collection<String> names) {
        return bySlips(lower(typed), names, Math.min(3, (typed.length() + 1) / 3))
                .or(() -> byPart(lower(typed), names));
    }

    private static String sentence(Optional<String> nearest) {
        return nearest.map(name -> " Did you mean " + name + "?").orElse("");
    }

    private static Optional<String> bySlips(String word, Collection<String> names, int allowed) {
        return names.stream()
                .filter(name ->
                        Math.abs(name.length() - word.length()) <= allowed && slips(word, lower(name)) <= allowed)
                .min(Comparator.comparingInt((String name) -> slips(word, lower(name)))
                        .thenComparing(Comparator.naturalOrder()));
    }

    private static Optional<String> byPart(String word, Collection<String> names) {
        return names.stream()
                .filter(name -> Math.min(word.length(), name.length()) >= MIN_PART)
                .filter(name -> lower(name).contains(word) || word.startsWith(lower(name)))
                .min(Comparator.comparing((String name) -> !lower(name).startsWith(word))
                        .thenComparingInt(name -> Math.abs(name.length() - word.length()))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Counts the letters that are missing, added, wrong, or swapped with their neighbour. */
    private static int slips(String typed, String name) {
        int[][] slips = new int[typed.length() + 1][name.length() + 1];
        for (int i = 0; i <= typed.length(); i++) {
            for (int j = 0; j <= name.length(); j++) {
                if (i == 0 || j == 0) {
                    slips[i][j] = i + j;
                    continue;
                }
                int replaced = slips[i - 1][j - 1] + (typed.charAt(i - 1) == name.charAt(j - 1) ? 0 : 1);
                slips[i][j] = Math.min(replaced, 1 + Math.min(slips[i - 1][j], slips[i][j - 1]));
                if (i > 1
                        && j > 1
                        && typed.charAt(i - 1) == name.charAt(j - 2)
                        && typed.charAt(i - 2) == name.charAt(j - 1)) {
                    slips[i][j] = Math.min(slips[i][j], slips[i - 2][j - 2] + 1);
                }
            }
        }
        return slips[typed.length()][name.length()];
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
