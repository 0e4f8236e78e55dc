package io.tidemark.cli.input;

import java.nio.charset.Charset;
import java.util.Optional;

/** Finds the end of the last whole line of a file, without reading the lines before it. */
public final class LineEnds {
    private static final int STEP_BYTES = 1 << 16;

    /** Only a followed log can have such a long line, so the search can stop here in other files. */
    private static final int MAX_LINE_BYTES = 16 << 20;

    private LineEnds() {}

    /** Returns whether the file is compressed. Nobody appends lines to such a file. */
    public static boolean isPacked(FileBytes file) {
        return Archives.isPacked(file.readAt(0, FileText.MARK_BYTES));
    }

    /** Returns the size of the file without a last line that has no end. A packed file has no such line. */
    public static long sizeOfWholeLines(FileBytes file, InputOptions options) {
        if (isPacked(file)) {
            return file.size();
        }
        Charset encoding = FileText.encoding(file.readAt(0, FileText.MARK_BYTES), options);
        int width = encoding.name().contains("UTF-32") ? 4 : encoding.name().contains("UTF-16") ? 2 : 1;
        for (long end = file.size() - file.size() % width; end > 0; end -= STEP_BYTES) {
            if (file.size() - end > MAX_LINE_BYTES && !options.isFollowed) {
                return file.size();
            }
            long start = Math.max(0, end - STEP_BYTES);
            byte[] bytes = file.readAt(start, (int) (end - start));
            for (int after = bytes.length; after >= width; after -= width) {
                if (isLineEnd(bytes, after - width, width)) {
                    return start + after;
                }
            }
        }
        return 0;
    }

    /** Returns where one of the last lines begins that opens a quote which nothing closes. Knows no UTF-16. */
    public static Optional<Long> startOfOpenQuote(FileBytes file) {
        long start = Math.max(0, file.size() - STEP_BYTES);
        byte[] bytes = file.readAt(start, (int) (file.size() - start));
        boolean isOpen = false;
        for (int i = bytes.length - 1; i >= 0; i--) {
            isOpen ^= bytes[i] == '"';
            if (isOpen && bytes[i] == '\n') {
                return Optional.of(start + i + 1);
            }
        }
        return Optional.empty();
    }

    /** In UTF-16 and UTF-32, the other bytes of a line end are zero. Their order does not matter here. */
    private static boolean isLineEnd(byte[] bytes, int position, int width) {
        int code = 0;
        for (int i = position; i < position + width; i++) {
            if (code != 0 && bytes[i] != 0) {
                return false;
            }
            code |= bytes[i];
        }
        return code == '\n' || code == '\r';
    }
}
