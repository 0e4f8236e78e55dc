package io.tidemark.cli.input;

import io.tidemark.api.http.GzipMembers;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.zip.ZipException;

/** Unpacks gzip, zstd and zip as a stream. */
final class Archives {
    private static final int BUFFER_BYTES = 1 << 16;

    private Archives() {}

    /** Takes the first four bytes of a file. pzstd begins with a frame without data, which has its own signature. */
    static boolean isPacked(byte[] first) {
        return HexFormat.of().formatHex(first).matches("1f8b.*|28b52ffd|5.2a4d18|504b0304");
    }

    /** Returns the content of a file with these first bytes, in a stream that supports marks if that of the file does. */
    static InputStream unpack(InputStream file, byte[] first) throws IOException {
        if (!isPacked(first)) {
            return file;
        }
        InputStream content = switch (first[1]) {
            case (byte) 0x8b -> new GzipMembers(file);
            case 'K' -> new ZipContent(file);
            default -> new ZstdFrames(file);
        };
        return new BufferedInputStream(content, BUFFER_BYTES);
    }

    /** Returns the message for a failure to read or unpack a file. */
    static String describe(IOException problem) {
        return problem instanceof EOFException || problem instanceof ZipException
                ? "the gzip file is incomplete or damaged. Download or copy it again."
                : "the file cannot be read: " + problem.getMessage();
    }
}
