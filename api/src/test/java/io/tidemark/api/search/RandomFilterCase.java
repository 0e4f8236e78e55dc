package io.tidemark.api.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes a pattern, and JSON that comes close to it in many spellings. An apostrophe stands for a quote. */
final class RandomFilterCase {
    private static final List<String> BOUNDS =
            List.of("0", "-0.0", "5", "-5", "0.1", "5.5", "1200", "1.2", "1e3", "9007199254740992", "1e-7", "1e300");
    private static final List<String> TEXTS = List.of(
            "Oslo",
            "O",
            "5",
            "5.0",
            "1,200",
            "1.200",
            "05",
            "",
            "n/a",
            "ü",
            "?",
            "🍵",
            "true",
            "2026-05-01",
            "10.0.0.1",
            "a\\n");
    private static final List<String> ODD_VALUES = List.of(
            "true",
            "false",
            "null",
            "NaN",
            "-Infinity",
            "{}",
            "[]",
            "-0",
            "5e0",
            "5E+0",
            "50e-1",
            "5.",
            "05",
            "-",
            "5x",
            "truth",
            "9007199254740993",
            "0.10000000000000001",
            "0.09999999999999999999",
            "4.99999999999999999999",
            "1" + "0".repeat(400),
            "'\\ud800'",
            "'\\\\'",
            "'a\\':5'",
            "'\\x'",
            "'a'",
            "'x.a'");
    private static final List<String> NAMES = List.of("a", "b", "a.b", "b.a", "ba", "ü", "a/b");

    private final Random random;
    private final List<String> names = new ArrayList<>(NAMES);

    RandomFilterCase(long seed) {
        // The first numbers of neighbouring seeds are alike.
        this.random = new Random(new Random(seed).nextLong());
        Collections.shuffle(names, random);
        names.subList(2 + random.nextInt(2), names.size()).clear();
    }

    String pattern() {
        return random.nextInt(5) == 0 ? "{'$or':[" + part() + "," + part() + "]}" : part();
    }

    private String part() {
        return "{'" + (random.nextInt(6) == 0 ? "key" : "value") + "':" + (random.nextInt(10) == 0 ? leaf() : fields(0))
                + "}";
    }

    private String fields(int depth) {
        if (depth < 2 && random.nextInt(8) == 0) {
            return "{'$or':[" + fields(depth + 1) + "," + fields(depth + 1) + "]}";
        }
        return Stream.generate(() -> any(names))
                .limit(1 + random.nextInt(4) / 3)
                .distinct()
                .map(name -> "'" + name + "':" + (depth == 0 && random.nextInt(5) == 0 ? fields(2) : leaf()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private String leaf() {
        return "[" + entry() + (random.nextInt(4) == 0 ? "," + entry() : "") + "]";
    }

    private String entry() {
        String text = "'" + any(TEXTS) + "'";
        String order = "'" + any(List.of("<", "<=", ">", ">=", "=")) + "'," + any(BOUNDS);
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> "{'numeric':[" + order + "]}";
            case 3 -> "{'numeric':['>" + any(List.of("", "=")) + "',0.1,'<" + any(List.of("", "=")) + "',5]}";
            case 4, 5, 6 -> "{'compare':[" + order + "]}";
            case 7 -> "{'compare':['" + any(List.of("=", "!=")) + "'," + any(List.of(text, "5", "null", "true")) + "]}";
            case 8 -> "{'compare':['>','2026-01','<','2027-01-01']}";
            case 9 -> any(BOUNDS);
            case 10 -> any(List.of("true", "null", "{'exists':true}", "{'exists':false}", "{'cidr':'10.0.0.0/8'}"));
            case 11 -> "{'anything-but':[" + any(List.of(text, "5")) + "]}";
            case 12 ->
                "{'" + any(List.of("prefix", "suffix", "equals-ignore-case")) + "':'"
                        + any(List.of("O", "ü", "🍵", "?")) + "'}";
            default -> text;
        };
    }

    /** Returns a key or value. Some are cut off, and so are no JSON. */
    String data() {
        String json = random.nextInt(8) == 0 ? value(0) : object(0);
        return random.nextInt(20) == 0 ? json.substring(0, random.nextInt(json.length() + 1)) : json;
    }

    private String object(int depth) {
        return several(
                () -> string(any(random.nextInt(4) == 0 ? NAMES : names)) + space() + ":" + space() + value(depth + 1),
                "{",
                "}");
    }

    private String value(int depth) {
        return switch (random.nextInt(depth < 3 ? 12 : 9)) {
            case 0, 1, 2, 3 -> any(BOUNDS);
            case 4 -> String.format(Locale.ROOT, "%." + random.nextInt(18) + "f", 12 * random.nextDouble() - 6);
            case 5, 6, 7 -> string(any(TEXTS));
            case 8 -> any(ODD_VALUES);
            case 9 -> several(() -> value(depth + 1), "[", "]");
            default -> object(depth);
        };
    }

    private String several(Supplier<String> element, String open, String close) {
        return Stream.generate(() -> space() + element.get() + space())
                .limit(1 + random.nextInt(3))
                .collect(Collectors.joining(",", open, close));
    }

    /** Sometimes writes one character as an escape. */
    private String string(String text) {
        if (text.isEmpty() || random.nextInt(8) > 0) {
            return "'" + text + "'";
        }
        int at = random.nextInt(text.length());
        String escape = text.charAt(at) == '/' ? "\\/" : "\\u%04x".formatted((int) text.charAt(at));
        return "'" + text.substring(0, at) + escape + text.substring(at + 1) + "'";
    }

    private String space() {
        return random.nextInt(10) == 0 ? any(List.of(" ", "\n  ", "\t", "\r\n")) : "";
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
