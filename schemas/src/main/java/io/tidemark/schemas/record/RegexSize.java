package io.tidemark.schemas.record;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/**
 * The size of an untrusted regular expression, found before it is compiled. RE2/J writes out each repetition, so
 * {@code ((a{1000}){1000}){1000}} would have a billion steps.
 *
 * <p>The size comes from the tree of RE2/J's own parser, which is not public. A second parser could read a pattern
 * differently, and so let a large one pass.
 *
 * @param steps about one for each character or operator
 * @param repetitions the largest product of nested counts
 */
public record RegexSize(long steps, int groups, long repetitions) {
    /** The limit for the characters of a pattern, and for its steps. */
    public static final int MAX_STEPS = 10_000;

    /** The limit for groups, and for classes such as {@code \pL}. Each step of a match has room for all groups. */
    public static final int MAX_GROUPS = 200;

    private static final int STEP_BYTES = 40;

    /** The flags with which {@link Pattern#compile(String)} parses. */
    private static final int PERL_SYNTAX = 212;

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*i");
    private static final Pattern BEYOND_ASCII = Pattern.compile("[^\\x00-\\x7f]|\\\\x\\{");
    private static final Tree TREE = Tree.open();

    private record Tree(Method parse, Field operator, Field children, Field characters, Field min, Field max) {
        static Tree open() {
            try {
                Method parse =
                        Class.forName("com.google.re2j.Parser").getDeclaredMethod("parse", String.class, int.class);
                parse.setAccessible(true);
                return new Tree(parse, field("op"), field("subs"), field("runes"), field("min"), field("max"));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("this version of RE2/J has another parser", e);
            }
        }

        private static Field field(String name) throws ReflectiveOperationException {
            Field field = Class.forName("com.google.re2j.Regexp").getDeclaredField(name);
            field.setAccessible(true);
            return field;
        }
    }

    /**
     * Measures a pattern.
     *
     * @throws PatternSyntaxException if RE2/J cannot parse it
     * @throws IllegalArgumentException if it is too large, or could keep the parser busy for ever
     */
    public static RegexSize of(String text) {
        if (text.length() > MAX_STEPS || count(text, "\\p") + count(text, "\\P") > MAX_GROUPS) {
            throw tooLarge();
        }
        // RE2/J never ends its search for the other case of some letters, such as U+1C80.
        if (IGNORES_CASE.matcher(text).find() && BEYOND_ASCII.matcher(text).find()) {
            throw new IllegalArgumentException(
                    "A regular expression with the i flag may contain only ASCII characters.");
        }
        try {
            return measure(TREE.parse().invoke(null, text, PERL_SYNTAX), 0);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof PatternSyntaxException invalid ? invalid : tooLarge();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the fields were made accessible", e);
        }
    }

    private static int count(String text, String part) {
        return (text.length() - text.replace(part, "").length()) / part.length();
    }

    private static RegexSize measure(Object node, int depth) throws IllegalAccessException {
        if (depth > 4 * MAX_GROUPS) {
            throw tooLarge();
        }
        String operator = TREE.operator().get(node).toString();
        long steps = operator.equals("LITERAL") ? ((int[]) TREE.characters().get(node)).length : 1;
        int groups = operator.equals("CAPTURE") ? 1 : 0;
        long repetitions = 1;
        if (TREE.children().get(node) instanceof Object[] children) {
            for (Object child : children) {
                RegexSize size = measure(child, depth + 1);
                steps += size.steps();
                groups += size.groups();
                repetitions = Math.max(repetitions, size.repetitions());
            }
        }
        int count = operator.equals("REPEAT")
                ? Math.max(1, Math.max(TREE.min().getInt(node), TREE.max().getInt(node)))
                : 1;
        if (steps * count > MAX_STEPS || groups > MAX_GROUPS) {
            throw tooLarge();
        }
        return new RegexSize(steps * count, groups, repetitions * count);
    }

    private static IllegalArgumentException tooLarge() {
        return new IllegalArgumentException("The regular expression is too large. It may have at most " + MAX_STEPS
                + " characters with all repetitions expanded, and at most " + MAX_GROUPS + " groups.");
    }

    /** Returns about how much memory the compiled pattern needs during a match. */
    public long sizeBytes() {
        return steps * (STEP_BYTES + 8L * groups);
    }
}
