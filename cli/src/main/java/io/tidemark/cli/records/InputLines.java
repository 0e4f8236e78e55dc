package io.tidemark.cli.records;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.common.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.stream.IntStream;

/** Splits standard input into lines of bytes, without their line ends and without a byte order mark. */
final class InputLines {
    /** A request to the API can have 4.5 MB of binary data. */
    private static final int MAX_LINE_BYTES = 4_400_000;

    private static final Bytes UTF_8_MARK = Bytes.utf8("\uFEFF");

    private final InputStream in;
    private final byte[] buffer = new byte[1 << 16];
    private int position;
    private int end;
    private long number;

    InputLines(InputStream in) {
        this.in = in;
    }

    /** Returns whether a whole line can probably be read without waiting. */
    boolean isReady() throws IOException {
        return IntStream.range(position, end).anyMatch(i -> buffer[i] == '\n') || in.available() > 0;
    }

    Optional<Bytes> next() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        number++;
        while (position < end || fill()) {
            byte next = buffer[position++];
            if (next == '\n') {
                return Optional.of(trimmed(Bytes.wrap(line.toByteArray())));
            }
            line.write(next);
            if (line.size() > MAX_LINE_BYTES) {
                throw new CommandFailure("line " + number + " is larger than 4.4 MB. Write it with a Kafka client.");
            }
        }
        return line.size() == 0 ? Optional.empty() : Optional.of(trimmed(Bytes.wrap(line.toByteArray())));
    }

    private boolean fill() throws IOException {
        position = 0;
        end = Math.max(0, in.read(buffer));
        return end > 0;
    }

    private Bytes trimmed(Bytes line) {
        if (number == 1 && line.size() >= 2 && (line.at(0) ^ line.at(1)) == 1 && (line.at(0) | 1) == -1) {
            throw new CommandFailure("The input is UTF-16. Convert it to UTF-8, or use tidemark load.");
        }
        int from = number == 1 && line.part(0, UTF_8_MARK.size()).equals(UTF_8_MARK) ? UTF_8_MARK.size() : 0;
        int to = line.size() > from && line.at(line.size() - 1) == '\r' ? line.size() - 1 : line.size();
        return line.slice(from, to - from);
    }
}
