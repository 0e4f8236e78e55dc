package io.tidemark.api.logs;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;

/** Splits a body into lines. A line need not be valid JSON or UTF-8: it is stored as it is. */
public final class JsonLines {
    private static final Bytes BYTE_ORDER_MARK = Bytes.utf8("\uFEFF");

    /** @param number counts from 1, and includes the blank lines */
    public record Line(int number, Bytes text) {}

    private JsonLines() {}

    /**
     * Returns the lines that are not blank, without their line endings.
     *
     * @throws HttpErrorException 413 if there are too many
     */
    public static List<Line> split(Bytes body) {
        List<Line> lines = new ArrayList<>();
        int start = body.part(0, BYTE_ORDER_MARK.size()).equals(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.size() : 0;
        for (int number = 1; start < body.size(); number++) {
            int end = start;
            while (end < body.size() && body.at(end) != '\n') {
                end++;
            }
            Bytes text = body.slice(start, end - start);
            if (!isBlank(text)) {
                if (lines.size() == HttpLimits.MAX_LOG_RECORDS) {
                    throw HttpErrorException.tooManyLogs("more than " + HttpLimits.MAX_LOG_RECORDS + " lines");
                }
                lines.add(new Line(number, body.at(end - 1) == '\r' ? text.slice(0, text.size() - 1) : text));
            }
            start = end + 1;
        }
        return lines;
    }

    private static boolean isBlank(Bytes text) {
        for (int i = 0; i < text.size(); i++) {
            if (text.at(i) != ' ' && text.at(i) != '\t' && text.at(i) != '\r') {
                return false;
            }
        }
        return true;
    }
}
