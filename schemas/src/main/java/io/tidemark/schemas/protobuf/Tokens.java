package io.tidemark.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.tidemark.schemas.format.SchemaException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The words, numbers, strings and symbols of a {@code .proto} file, read from left to right. Used by one thread. */
final class Tokens {
    private static final int MAX_NUMBER_CHARS = 400;
    private static final Pattern INTEGER = Pattern.compile("0[xX]\\p{XDigit}++|0[0-7]*+|[1-9][0-9]*+");

    enum Kind {
        WORD,
        NUMBER,
        STRING,
        SYMBOL,
        END
    }

    /** @param text as in the file; a string has its quotes */
    private record Token(Kind kind, String text, int start) {}

    private final String source;
    private Token current;
    private Token following;

    Tokens(String source) {
        this.source = source.contains("\n") ? source : source.replace('\r', '\n');
        this.current = scan(source.startsWith("\ufeff") ? 1 : 0);
        this.following = scan(current.start() + current.text().length());
    }

    Kind kind() {
        return current.kind();
    }

    boolean isAt(String text) {
        return current.text().equals(text);
    }

    boolean matches(Pattern pattern) {
        return pattern.matcher(current.text()).matches();
    }

    String peek() {
        return current.text();
    }

    boolean isFollowedBy(String text) {
        return following.text().equals(text);
    }

    /** Returns the text of the current token, and goes to the next. */
    String take() {
        if (current.kind() == Kind.END) {
            throw error("unexpected end of file");
        }
        String text = current.text();
        current = following;
        following = scan(current.start() + current.text().length());
        return text;
    }

    /** Takes the current token if it has this text. */
    boolean accept(String text) {
        boolean isThere = isAt(text);
        if (isThere) {
            take();
        }
        return isThere;
    }

    void expect(String text) {
        if (!accept(text)) {
            throw expected("\"" + text + "\"");
        }
    }

    String word() {
        if (kind() != Kind.WORD) {
            throw expected("a name");
        }
        return take();
    }

    /** Takes a name with dots. It may begin with one. */
    String dottedName() {
        StringBuilder name = new StringBuilder(accept(".") ? "." : "").append(word());
        while (accept(".")) {
            name.append('.').append(word());
        }
        return name.toString();
    }

    /** Takes one string, or several in a row. */
    ByteString bytes() {
        if (kind() != Kind.STRING) {
            throw expected("a string");
        }
        List<ByteString> parts = new ArrayList<>();
        while (kind() == Kind.STRING) {
            try {
                parts.add(TextFormat.unescapeBytes(
                        current.text().substring(1, current.text().length() - 1)));
            } catch (TextFormat.InvalidEscapeSequenceException | RuntimeException _) {
                throw error("the string has an invalid escape");
            }
            take();
        }
        return ByteString.copyFrom(parts);
    }

    String string() {
        return bytes().toStringUtf8();
    }

    /** Returns the value of the current token if it is a whole number. */
    Optional<BigInteger> peekInteger() {
        String text = current.text();
        if (!matches(INTEGER)) {
            return Optional.empty();
        }
        boolean isHex = text.startsWith("0x") || text.startsWith("0X");
        return Optional.of(
                isHex ? new BigInteger(text.substring(2), 16) : new BigInteger(text, text.startsWith("0") ? 8 : 10));
    }

    int integer(int min, int max) {
        boolean isNegative = accept("-");
        BigInteger number = peekInteger()
                .map(magnitude -> isNegative ? magnitude.negate() : magnitude)
                .filter(value -> value.bitLength() < Integer.SIZE && value.intValue() >= min && value.intValue() <= max)
                .orElseThrow(() -> expected("a whole number from " + min + " to " + max));
        take();
        return number.intValue();
    }

    /** Takes an opening brace, runs the action for each statement of the block, and takes the closing brace. */
    void block(Runnable statement) {
        expect("{");
        while (!accept("}")) {
            if (kind() == Kind.END) {
                throw expected("\"}\"");
            }
            if (!accept(";")) {
                statement.run();
            }
        }
    }

    SchemaException expected(String what) {
        String found = kind() == Kind.END ? "the end of the file" : SchemaException.quoted(current.text());
        return error("expected " + what + ", but found " + found);
    }

    SchemaException error(String cause) {
        return errorAt(current.start(), cause);
    }

    private SchemaException errorAt(int position, String cause) {
        long line = 1 + source.chars().limit(position).filter(c -> c == '\n').count();
        int column = position - source.lastIndexOf('\n', position - 1);
        return SchemaException.badSchema("at line " + line + ", column " + column + ": " + cause + ".");
    }

    private Token scan(int from) {
        int start = skipSpace(from);
        if (start == source.length()) {
            return new Token(Kind.END, "", start);
        }
        char first = source.charAt(start);
        if (isDigit(first) || (first == '.' && isDigit(charAt(start + 1)))) {
            return token(Kind.NUMBER, start, endOfNumber(start));
        }
        if (isWordChar(first)) {
            return token(Kind.WORD, start, endOfWord(start));
        }
        return first == '"' || first == '\''
                ? token(Kind.STRING, start, endOfString(start))
                : token(Kind.SYMBOL, start, source.offsetByCodePoints(start, 1));
    }

    private Token token(Kind kind, int start, int end) {
        return new Token(kind, source.substring(start, end), start);
    }

    private int skipSpace(int from) {
        int at = from;
        while (true) {
            if (Character.isWhitespace(charAt(at))) {
                at++;
            } else if (source.startsWith("//", at)) {
                int end = source.indexOf('\n', at);
                at = end < 0 ? source.length() : end;
            } else if (source.startsWith("/*", at)) {
                int end = source.indexOf("*/", at + 2);
                if (end < 0) {
                    throw errorAt(at, "unterminated comment");
                }
                at = end + 2;
            } else {
                return at;
            }
        }
    }

    private int endOfWord(int start) {
        int end = start;
        while (isWordChar(charAt(end))) {
            end++;
        }
        return end;
    }

    private int endOfNumber(int start) {
        int end = start;
        while (isWordChar(charAt(end)) || charAt(end) == '.' || isSignOfExponent(end)) {
            end++;
        }
        if (end - start > MAX_NUMBER_CHARS) {
            throw errorAt(start, "the number is too long");
        }
        return end;
    }

    private boolean isSignOfExponent(int at) {
        return (charAt(at) == '-' || charAt(at) == '+') && Character.toLowerCase(charAt(at - 1)) == 'e';
    }

    private int endOfString(int start) {
        int at = start + 1;
        while (charAt(at) != source.charAt(start)) {
            if (at >= source.length() || charAt(at) == '\n') {
                throw errorAt(start, "unterminated string");
            }
            at += charAt(at) == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    private char charAt(int at) {
        return at < source.length() ? source.charAt(at) : '\0';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isWordChar(char c) {
        return isDigit(c) || c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }
}
