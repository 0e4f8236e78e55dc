package io.tidemark.cli.input;

import io.tidemark.api.http.GzipMembers;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipException;

/** Unpacks gzip and zstd as a stream, and names the other kinds of files that are not text. */
final class Archives {
    private static final int BUFFER_BYTES = 1 << 16;

    /** A tar file shows its kind last, after the name of its first file. */
    private static final int SIGNATURE_BYTES = 265;

    private static final Pattern GZIP = signature("\\x1f\\x8b");

    /** The second form is a frame without data, which pzstd writes first. */
    private static final Pattern ZSTD = signature("\\x28\\xb5\\x2f\\xfd|[\\x50-\\x5f]\\x2a\\x4d\\x18");

    private static final List<Refused> REFUSED = List.of(
            new Refused(
                    "PK\\x03\\x04|\\xd0\\xcf\\x11\\xe0",
                    "a spreadsheet or a zip archive. Save it as CSV, or unpack it."),
            new Refused(
                    ".{257}ustar[\\x00 ][0 ][0\\x00]", "a tar archive. Unpack it with tar -xf, and load its files."),
            new Refused("BZh[1-9]1AY&SY", "packed with bzip2. Unpack it with bzip2 -dk."),
            new Refused("\\xfd7zXZ\\x00", "packed with xz. Unpack it with xz -dk."),
            new Refused("\\x5d\\x00\\x00", "packed with lzma. Unpack it with xz -dk."),
            new Refused("LZIP\\x01", "packed with lzip. Unpack it with lzip -dk."),
            new Refused("\\x89LZO", "packed with lzop. Unpack it with lzop -d."),
            new Refused("\\x04\\x22\\x4d\\x18|\\x02\\x21\\x4c\\x18", "packed with lz4. Unpack it with lz4 -d."),
            new Refused("\\x1f\\x9d", "packed with compress. Unpack it with gzip -dk."),
            new Refused("\\xff\\x06\\x00\\x00sNaPpY|\\x82SNAPPY", "packed with snappy. Unpack it first."),
            new Refused("7z\\xbc\\xaf\\x27\\x1c", "a 7z archive. Unpack it with 7z x, and load its files."),
            new Refused("Rar!\\x1a\\x07", "a RAR archive. Unpack it with unrar x, and load its files."),
            new Refused("PAR1\\x15", "a Parquet file. Export it as CSV or JSON lines."),
            new Refused("Obj\\x01", "an Avro file. Export it as JSON lines."),
            new Refused("SQLite format 3\\x00", "an SQLite database. Export a table as CSV."),
            new Refused("%PDF-\\d", "a PDF document. Export its data as CSV."),
            new Refused(
                    "LPKSHHRH", "a journal of systemd. Export it with journalctl --file FILE -o short-iso-precise."),
            new Refused("ElfFile\\x00", "an event log of Windows. Export it as CSV."),
            new Refused(GZIP.pattern() + "|" + ZSTD.pattern(), "packed twice. Unpack it once."));

    private record Refused(Pattern signature, String advice) {
        Refused(String signature, String advice) {
            this(Archives.signature(signature), advice);
        }
    }

    private Archives() {}

    private static Pattern signature(String firstBytes) {
        return Pattern.compile(firstBytes, Pattern.DOTALL);
    }

    /** Returns the content of the file, in a stream that supports marks. The stream of the file must do so too. */
    static InputStream unpack(InputStream file) throws IOException {
        String signature = firstBytes(file);
        if (GZIP.matcher(signature).lookingAt()) {
            return new BufferedInputStream(new GzipMembers(file), BUFFER_BYTES);
        }
        return ZSTD.matcher(signature).lookingAt() ? new BufferedInputStream(new ZstdFrames(file), BUFFER_BYTES) : file;
    }

    /** Throws if the unpacked content is a known kind of file that is not text. */
    static void refuseOthers(InputStream content) throws IOException {
        String signature = firstBytes(content);
        for (Refused kind : REFUSED) {
            if (kind.signature().matcher(signature).lookingAt()) {
                throw new InputException("this is " + kind.advice());
            }
        }
    }

    /** Reads only once, because a file that is followed waits for more bytes. */
    private static String firstBytes(InputStream bytes) throws IOException {
        byte[] first = new byte[SIGNATURE_BYTES];
        bytes.mark(first.length);
        int count = Math.max(0, bytes.read(first));
        bytes.reset();
        return new String(first, 0, count, StandardCharsets.ISO_8859_1);
    }

    /** Returns the message for a failure to read or unpack a file. */
    static String describe(IOException problem) {
        return problem instanceof EOFException || problem instanceof ZipException
                ? "the gzip file is incomplete or damaged. Get it again."
                : "the file cannot be read: " + problem.getMessage();
    }
}
