package io.tidemark.schemas.json;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.HexFormat;
import java.util.Map;

/** Translates a pattern from the syntax of JavaScript, which JSON Schema uses, to that of RE2. */
public final class PatternSyntax {
    /** RE2's own class has only the spaces of ASCII. */
    private static final String SPACES = "\\v\\pZ\\s";

    private static final Map<String, String> CATEGORIES = Map.of(
            "Letter", "L",
            "Lowercase_Letter", "Ll",
            "Uppercase_Letter", "Lu",
            "Mark", "M",
            "Number", "N",
            "Decimal_Number", "Nd",
            "Punctuation", "P",
            "Symbol", "S",
            "Separator", "Z");

    /** Matches each bracket and each escape, so that an escaped backslash does not begin one. */
    private static final Pattern TOKEN = Pattern.compile(String.join(
            "|",
            "\\\\u(?P<high>[dD][89abAB][[:xdigit:]]{2})\\\\u(?P<low>[dD][c-fC-F][[:xdigit:]]{2})",
            "\\\\u(?P<code>[[:xdigit:]]{4}|\\{[[:xdigit:]]+\\})",
            "\\\\[pP]\\{(?:(?:Script|sc|General_Category|gc)=)?(?P<property>\\w+)\\}",
            "-\\\\[dDsSwW]",
            "\\\\(?s:.)",
            "\\[:[a-z]+:\\]",
            "[\\[\\]]"));

    private PatternSyntax() {}

    public static String toRe2(String pattern) {
        StringBuilder changed = new StringBuilder();
        int copied = 0;
        boolean isInClass = false;
        for (Matcher token = TOKEN.matcher(pattern); token.find(); copied = token.end()) {
            changed.append(pattern, copied, token.start());
            if (!isInClass && pattern.startsWith("[^]", token.start())) {
                changed.append("[\\s\\S"); // JavaScript's class for any character
            } else {
                changed.append(translated(token, isInClass));
            }
            isInClass =
                    token.group().equals("[") || (isInClass && !token.group().equals("]"));
        }
        return changed.append(pattern, copied, pattern.length()).toString();
    }

    private static String translated(Matcher token, boolean isInClass) {
        String text = token.group();
        if (token.group("high") != null) {
            return "\\x{%x}".formatted(Character.toCodePoint((char) HexFormat.fromHexDigits(token.group("high")), (char)
                    HexFormat.fromHexDigits(token.group("low"))));
        }
        String code = token.group("code");
        if (code != null) {
            return code.startsWith("{") ? "\\x" + code : "\\x{" + code + "}";
        }
        String property = token.group("property");
        if (property != null) {
            return text.substring(0, 2) + "{" + CATEGORIES.getOrDefault(property, property) + "}";
        }
        // A dash before a class such as \d makes no range.
        return text.startsWith("-")
                ? "\\-" + withAllSpaces(text.substring(1), isInClass)
                : withAllSpaces(text, isInClass);
    }

    private static String withAllSpaces(String token, boolean isInClass) {
        if (token.equals("\\s")) {
            return isInClass ? SPACES : "[" + SPACES + "]";
        }
        return token.equals("\\S") && !isInClass ? "[^" + SPACES + "]" : token;
    }
}
