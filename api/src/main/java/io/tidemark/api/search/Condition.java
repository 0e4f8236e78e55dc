package io.tidemark.api.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.http.StrictJsonMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A condition as users type it, such as {@code user.id=7}. The web UI parses the same syntax in conditions.js.
 *
 * @param typed the value as the user has written it, with its quotes
 */
public record Condition(String path, String operator, String typed) {
    private static final String STRING = "\"(?:[^\"\\\\]++|\\\\.)*+\"";
    private static final String OPERATOR = "==|!=|<>|<=|>=|=|<|>";

    /** A value can have the words "and" and "or" too. Only the last one before the next operator begins a condition. */
    private static final String NEXT = "(?!(?:and|or)\\s+[^\\s=!<>])(?:" + STRING
            + "\\s*|(?:(?!\\s(?:and|or)\\s)[^=!<>\"])++)(?:" + OPERATOR + ")";

    private static final Pattern TYPED = Pattern.compile(
            "\\G\\s*+(" + STRING + "|[^=!<>]++)\\s*(" + OPERATOR + ")(\\s*" + STRING + "|.*?)(?:\\s+(and|or)\\s++(?="
                    + NEXT + ")|\\s*\\z)",
            Pattern.DOTALL | Pattern.CASE_INSENSITIVE);
    /**
     * Matches a value that is probably a syntax mistake: it is in single or other quotes, starts with part of an
     * operator, or contains a second condition. Such a value is only accepted in double quotes.
     */
    private static final Pattern LOOKS_LIKE_SYNTAX = Pattern.compile(
            "['‘“`].*['’”`]|[=<>!~\"].*|.*(?:&&|\\|\\|).*|(?>.*?[\\s,;|]|[^?&]*&).*[=<>].*", Pattern.DOTALL);

    /** The "=" in a URL's query string, or in the parameters of a media type, does not start a second condition. */
    private static final Pattern QUERY = Pattern.compile("\\?[^\\s=?]++=(?:(?!&&|\\|\\|)\\S)*+");

    private static final Pattern MEDIA_PARAMETER =
            Pattern.compile("(?i); ?(?:charset|boundary|version|profile|codecs|encoding|q|v)=[^\\s,;&|]++");
    private static final Pattern MEDIA_TYPE = Pattern.compile("[\\w*]++/[\\w.+*-]++ ?[;,]");

    private static final Pattern AND_OR = Pattern.compile("(?i)(?<=\\S)\\s++(and|or)\\s++");
    private static final Pattern INDEX = Pattern.compile("\\[(\\d*|\\*)]");
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** The value of one option: alternatives with "or" between them. Each has conditions with "and" between them. */
    public record AnyOf(List<List<Condition>> alternatives, String typed) {}

    /** @throws IllegalArgumentException if the string is not a list of conditions; the message says what to write */
    public static AnyOf parse(String text) {
        if (text.length() > EventFilter.MAX_CHARS) {
            throw new IllegalArgumentException("conditions can have at most " + EventFilter.MAX_CHARS + " characters");
        }
        List<MatchResult> found = TYPED.matcher(text).results().toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    text + " is not a condition such as city=Oslo, city!=Oslo or \"user.age>=18\"");
        }
        List<List<Condition>> alternatives = new ArrayList<>();
        alternatives.add(new ArrayList<>());
        for (MatchResult typed : found) {
            alternatives.getLast().add(of(typed));
            if ("or".equalsIgnoreCase(typed.group(4))) {
                alternatives.add(new ArrayList<>());
            }
        }
        if (alternatives.size() > 1) {
            found.forEach(Condition::checkInAlternative);
        }
        return new AnyOf(alternatives, text);
    }

    private static void checkInAlternative(MatchResult typed) {
        if (of(typed).isKey()) {
            throw new IllegalArgumentException(
                    "key= cannot be combined with \"or\". For several keys, read once for each");
        }
        if (typed.group(1).replaceAll("\\([^()]*\\)", "").contains("(")
                && !typed.group(1).startsWith("\"")) {
            throw new IllegalArgumentException(
                    "conditions do not support parentheses. \"and\" binds tighter than \"or\":"
                            + " write a=1 and c=3 or b=2 and c=3");
        }
    }

    private static Condition of(MatchResult typed) {
        String name = typed.group(1).strip();
        String operator = typed.group(2).replace("==", "=").replace("<>", "!=");
        Condition condition =
                new Condition(textOf(name), operator, typed.group(3).strip());
        if (!name.startsWith("\"") && INDEX.matcher(name).find()) {
            throw new IllegalArgumentException(
                    name + " has an array index. Remove it: a condition matches any element of an array");
        }
        if (condition.operator().matches("[<>]=?")
                && !condition.value().isNumber()
                && !Comparison.isTimeOrMonth(condition.text())) {
            throw new IllegalArgumentException(
                    condition.operator() + " needs a number or a time, not " + condition.typed()
                            + (condition.typed().matches("(?is).*\\s(and|or)\\s.*")
                                    ? ". Each condition needs its field, and a name with \"and\" or \"or\" needs double quotes"
                                    : ". Write a number as 1200.5, and a date as 2026-05-20"));
        }
        if (!condition.isQuoted()) {
            condition.requireUnambiguous(/* isLast= */ typed.group(4) == null);
        }
        return condition;
    }

    private void requireUnambiguous(boolean isLast) {
        String literal = with(operator, TextNode.valueOf(typed).toString());
        String rest = QUERY.matcher(typed).replaceAll("?");
        if (MEDIA_TYPE.matcher(rest).lookingAt()) {
            rest = MEDIA_PARAMETER.matcher(rest).replaceAll("");
        }
        if (LOOKS_LIKE_SYNTAX.matcher(rest).matches()) {
            throw new IllegalArgumentException(
                    with(operator, typed) + " is ambiguous. As written, the value is " + typed
                            + ". Put \"and\" or \"or\" between conditions, use one of = != < <= > >= in each, and enclose values"
                            + " only in double quotes. If you mean this text, write " + literal);
        }
        Matcher joint = AND_OR.matcher(typed);
        if (joint.find()) {
            // "Not Oslo or Bergen" means neither of them.
            String each = joint.replaceAll(word -> Matcher.quoteReplacement(
                    " " + (operator.equals("!=") ? "and" : word.group(1)) + " " + with(operator, "")));
            throw new IllegalArgumentException(with(operator, typed) + " is ambiguous. For several values, "
                    + (isKey() ? "read once for each key" : "write " + with(operator, each)) + ". For one value, write "
                    + literal + (isLast ? "" : ". A name with \"and\" or \"or\" needs double quotes too"));
        }
    }

    public static String textOf(String typed) {
        return typed.startsWith("\"") && StrictJsonMapper.isJson(typed, 0)
                ? StrictJsonMapper.read(typed).asText()
                : typed;
    }

    /** Returns the value without its quotes. */
    public String text() {
        return textOf(typed);
    }

    private boolean isQuoted() {
        return !text().equals(typed);
    }

    /** An asterisk is a wildcard only outside of double quotes. */
    public boolean hasWildcard() {
        return typed.contains("*") && !isQuoted();
    }

    /** Returns whether this asks for one key. */
    public boolean isKey() {
        return path.equals("key") && operator.equals("=") && !hasWildcard();
    }

    /**
     * Returns whether this must be case-sensitive. Filters have no case-insensitive {@code !=}, and keys are matched by
     * bytes.
     */
    public boolean needsCase() {
        return isKey() || operator.equals("!=");
    }

    /** Returns whether the two are a lower and an upper bound of one field. */
    boolean isOpposite(Condition other) {
        return other.path.equals(path)
                && (operator.startsWith("<")
                        ? other.operator.startsWith(">")
                        : operator.startsWith(">") && other.operator.startsWith("<"));
    }

    /** Returns the value as a JSON scalar. Besides valid JSON, it accepts forms such as {@code True} and {@code .5}. */
    public JsonNode value() {
        String literal = typed.matches("(?i)true|false")
                ? typed.toLowerCase(Locale.ROOT)
                : typed.replaceFirst("(?<=^-?)\\.", "0.");
        JsonNode json = StrictJsonMapper.isJson(literal, 0) ? StrictJsonMapper.read(literal) : NODES.objectNode();
        return json.isContainerNode() ? TextNode.valueOf(typed) : json;
    }

    /**
     * Without quotes, {@code 7} and {@code true} also match the same string, because logs and CSV files often have only
     * strings.
     */
    private List<JsonNode> meanings() {
        return value().isTextual() ? List.of(value()) : List.of(value(), TextNode.valueOf(typed));
    }

    /**
     * Returns whether this tests for equality with a plain string, which unlike a number or a time has only one
     * spelling.
     */
    public boolean equalsText() {
        return operator.equals("=") && value().isTextual() && !hasWildcard() && !Comparison.isTimeOrMonth(text());
    }

    private ArrayNode allowed() {
        JsonNode value = value();
        ArrayNode allowed = NODES.arrayNode();
        if (equalsText()) {
            return allowed.add(value);
        }
        ArrayNode pairs = allowed.addObject().putArray(Comparison.NAME);
        (operator.equals("!=") ? meanings() : List.of(value))
                .forEach(meaning -> pairs.add(operator).add(meaning));
        if (operator.equals("=") && value.isNull()) {
            allowed.addNull();
        }
        if (operator.equals("=")) {
            allowed.add(text());
        }
        return allowed;
    }

    /**
     * Returns the filter lists for this condition, all of which must match. A lower bound is combined with each upper
     * bound on the same field, so that the same array element must satisfy both.
     */
    private List<ArrayNode> allowedAmong(List<Condition> all, boolean ignoresCase) {
        if (hasWildcard()) {
            ArrayNode allowed = NODES.arrayNode();
            allowed.addObject().putArray(Comparison.NAME).add(operator).add(Glob.operand(typed, ignoresCase));
            return List.of(allowed);
        }
        List<Condition> opposite = all.stream().filter(this::isOpposite).toList();
        if (opposite.isEmpty()) {
            return List.of(allowed());
        }
        if (!operator.startsWith(">")) {
            // The lists of the lower bounds already include this upper bound.
            return List.of();
        }
        return opposite.stream()
                .map(upper -> {
                    ArrayNode allowed = allowed();
                    allowed.withArray("/0/" + Comparison.NAME)
                            .add(upper.operator)
                            .add(upper.value());
                    return allowed;
                })
                .toList();
    }

    /** A path leads into the value, unless it begins with another part of the record. */
    public static String fullPath(String path) {
        return path.matches("(?s)key|value|(key|value|headers)\\..+") ? path : "value." + path;
    }

    /** Returns what a full path can stand for: {@code value} means the field of that name, if a record has one. */
    public static List<String> meaningsOf(String path) {
        return path.equals("value") ? List.of("value.value", path) : List.of(path);
    }

    /** Returns the shortest name for a full path. */
    public static String nameOf(String path) {
        return path.replaceFirst("^value\\.(?!(key|value)$|(key|value|headers)\\.)", "");
    }

    public static boolean needsQuotes(String name) {
        return name.matches("(?is).*(\\s(and|or)\\s|[=!<>]).*");
    }

    /** Returns what to type for another condition on this field. */
    public String with(String otherOperator, String value) {
        return (needsQuotes(path) ? TextNode.valueOf(path).toString() : path) + otherOperator + value;
    }

    public static ObjectNode pattern(String path, ArrayNode allowed) {
        String[] names = fullPath(path).split("\\.", 2);
        return NODES.objectNode()
                .set(names[0], names.length == 1 ? allowed : NODES.objectNode().set(names[1], allowed));
    }

    /** Makes the plain strings in a list case-insensitive. Only the lists for {@code =} contain any. */
    private static ArrayNode inAnyCase(ArrayNode allowed) {
        ArrayNode caseless = NODES.arrayNode();
        allowed.forEach(entry -> caseless.add(
                entry.isTextual() && !entry.asText().isEmpty()
                        ? NODES.objectNode().set("equals-ignore-case", entry)
                        : entry));
        return caseless;
    }

    /**
     * Returns filters for the records that meet this condition, and also match one of these filters, if there are any.
     */
    ArrayNode and(ArrayNode filters, List<Condition> conditions, boolean ignoresCase) {
        ArrayNode all = filters;
        for (ArrayNode allowed : allowedAmong(conditions, ignoresCase)) {
            ObjectNode pattern = pattern(path, ignoresCase ? inAnyCase(allowed) : allowed);
            all = NODES.arrayNode().add(all.isEmpty() ? pattern : pattern.set("$or", all));
        }
        return all;
    }
}
