package io.tidemark.schemas.record;

import java.util.Locale;
import java.util.regex.Pattern;

/** Converts a path of a FieldMask between {@code order_id}, as it is stored, and {@code orderId}, as it is in JSON. */
final class FieldMaskPaths {
    private static final Pattern STORED_WORD = Pattern.compile("_([a-z])");
    private static final Pattern JSON_WORD = Pattern.compile("[A-Z]");

    private FieldMaskPaths() {}

    static String toJson(String path) {
        return STORED_WORD.matcher(path).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    }

    static String fromJson(String path) {
        return JSON_WORD.matcher(path).replaceAll(word -> "_" + word.group().toLowerCase(Locale.ROOT));
    }
}
