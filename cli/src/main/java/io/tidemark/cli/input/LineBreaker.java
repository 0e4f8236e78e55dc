package io.tidemark.cli.input;

import java.io.IOException;
import java.io.Reader;
import java.util.function.BooleanSupplier;

/** Inserts line breaks into an extremely long line of a followed log, which would otherwise make the load fail. */
final class LineBreaker extends Reader {
    /** No release has accepted a longer log line, so the inserted breaks do not change any hash in a checkpoint. */
    private static final int MAX_LINE_CHARS = 8 << 20;

    private final Reader text;
    private final BooleanSupplier isLog;
    private int lineChars;

    /**
     * @param isLog whether the file is a log. The lines of an export can be longer and must stay intact, and an export
     *     is only recognized after its first line has been read.
     */
    LineBreaker(Reader text, BooleanSupplier isLog) {
        this.text = text;
        this.isLog = isLog;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (!isLog.getAsBoolean()) {
            return text.read(target, offset, length);
        }
        if (lineChars == MAX_LINE_CHARS) {
            lineChars = 0;
            target[offset] = '\n';
            return 1;
        }
        // Each pass must break the line at the same position, regardless of how many characters each read returns.
        int count = text.read(target, offset, Math.min(length, MAX_LINE_CHARS - lineChars));
        for (int i = offset; i < offset + count; i++) {
            if (target[i] == '\n' || target[i] == '\r') {
                lineChars = 0;
            } else if (!Character.isHighSurrogate(target[i])) {
                lineChars++;
            }
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
