package io.tidemark.cli.input;

import java.io.IOException;
import java.io.Reader;
import java.util.Optional;

/**
 * Splits a text like {@link java.io.BufferedReader#readLine}. It is several times as fast, because
 * {@link String#indexOf} tests many characters at once.
 */
final class TextLines {
    private final Reader text;
    private final char[] buffer = new char[8192];
    private String chunk = "";
    private int position;

    /** Where the chunk has its next LF and CR, or its length if it has none. Outdated if below the position. */
    private int lineFeed;

    private int carriageReturn;
    private boolean isAfterCarriageReturn;

    TextLines(Reader text) {
        this.text = text;
    }

    /** Returns the next line without its end. Reads no more text once it has seen that end. */
    Optional<String> next() throws IOException {
        if (isAfterCarriageReturn && fill() && chunk.charAt(position) == '\n') {
            position++;
        }
        StringBuilder beginning = new StringBuilder(0);
        while (fill()) {
            int end = endOfLine();
            String part = chunk.substring(position, end);
            position = end + 1;
            if (end < chunk.length()) {
                isAfterCarriageReturn = end == carriageReturn;
                return Optional.of(
                        beginning.isEmpty() ? part : beginning.append(part).toString());
            }
            beginning.append(part);
        }
        return beginning.isEmpty() ? Optional.empty() : Optional.of(beginning.toString());
    }

    /** Returns false at the end of the text. */
    private boolean fill() throws IOException {
        while (position >= chunk.length()) {
            int count = text.read(buffer);
            if (count < 0) {
                return false;
            }
            chunk = new String(buffer, 0, count);
            position = 0;
            lineFeed = -1;
            carriageReturn = -1;
        }
        return true;
    }

    private int endOfLine() {
        lineFeed = lineFeed < position ? find('\n') : lineFeed;
        carriageReturn = carriageReturn < position ? find('\r') : carriageReturn;
        return Math.min(lineFeed, carriageReturn);
    }

    private int find(char character) {
        int index = chunk.indexOf(character, position);
        return index < 0 ? chunk.length() : index;
    }
}
