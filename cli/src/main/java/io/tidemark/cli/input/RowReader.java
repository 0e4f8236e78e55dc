package io.tidemark.cli.input;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;

/** Gives a CSV parser one row at a time, so that it never waits for the next row of a followed file. */
abstract class RowReader extends Reader {
    /** If a quoted field has more lines or characters than this, its closing quote is assumed to be missing. */
    static final int MAX_ROW_LINES = 10_000;

    static final int MAX_ROW_CHARS = 4_400_000;

    final BufferedReader source;
    private String row = "";
    private int position;

    RowReader(Reader source) {
        this.source = new BufferedReader(source);
    }

    /** Returns the next row with its line ending, or an empty string at the end of the file. */
    abstract String nextRow() throws IOException;

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (position == row.length()) {
            row = nextRow();
            position = 0;
        }
        int count = Math.min(length, row.length() - position);
        row.getChars(position, position + count, target, offset);
        position += count;
        return row.isEmpty() ? -1 : count;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
