package io.tidemark.cli.input;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Splits a text record that is too large into several records. An interrupted load must produce the same pieces when it
 * is resumed, so these rules must not change.
 */
public final class Pieces {
    private Pieces() {}

    /** Returns records of at most this size, all with the same timestamp. Each ends at a line break if possible. */
    public static List<InputRecord> of(InputRecord input, int maxBytes) {
        NewRecord whole = input.record();
        if (whole.payloadBytes() <= maxBytes) {
            return List.of(input);
        }
        // A huge key would leave no space for the value, so it is dropped. It was copied from a field of the text, so
        // no data is lost.
        Optional<Bytes> key = whole.key().filter(bytes -> bytes.size() <= maxBytes / 2);
        int maxValueBytes = maxBytes - key.map(Bytes::size).orElse(0);
        Bytes text = input.value();
        List<InputRecord> pieces = new ArrayList<>();
        int start = 0;
        while (start < text.size()) {
            int end = endOfPiece(text, start, start + maxValueBytes);
            Bytes value = text.slice(start, end - start);
            pieces.add(input.with(new NewRecord(whole.timestampMs(), key, Optional.of(value), whole.headers())));
            start = end;
            while (start < text.size() && text.at(start) == '\n') {
                start++;
            }
        }
        return pieces;
    }

    private static int endOfPiece(Bytes text, int start, int limit) {
        if (limit >= text.size()) {
            return text.size();
        }
        for (int end = limit; end > start; end--) {
            if (text.at(end) == '\n') {
                return end;
            }
        }
        int end = limit;
        while (isInsideCharacter(text, end)) {
            end--;
        }
        return end;
    }

    private static boolean isInsideCharacter(Bytes utf8, int position) {
        return (utf8.at(position) & 0xC0) == 0x80;
    }
}
