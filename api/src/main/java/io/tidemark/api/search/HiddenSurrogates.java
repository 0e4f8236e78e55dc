package io.tidemark.api.search;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * For {@code equals-ignore-case}, Event Ruler encodes each char alone, so an emoji becomes "??". Such a pattern and its
 * values get characters for private use in place of their surrogates.
 */
final class HiddenSurrogates {
    private static final int TO_PRIVATE_USE = 0xE000 - Character.MIN_SURROGATE;

    private HiddenSurrogates() {}

    static boolean areNeeded(JsonNode allowed) {
        return allowed.findValues("equals-ignore-case")
                .toString()
                .codePoints()
                .anyMatch(Character::isSupplementaryCodePoint);
    }

    static String hide(String text) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (Character.isSurrogate(chars[i])) {
                chars[i] = (char) (chars[i] + TO_PRIVATE_USE);
            }
        }
        return new String(chars);
    }
}
