package io.tidemark.cli.input;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.commons.io.input.BOMInputStream;

/** The text of a file. Unpacks it, removes a byte order mark, and refuses bytes that are not text. */
final class FileText extends Reader {
    /** No record is this long. The limit keeps a file without line ends, or with an open quote, out of memory. */
    private static final int MAX_RECORD_CHARS = 16 << 20;

    /** Each field of a row needs memory, also an empty one. Only a row with so many characters has them counted. */
    private static final int MAX_FIELDS = 1 << 20;

    /** Text has a few of the 32 control characters, and other files have most of them. */
    private static final int MAX_KINDS_OF_CONTROLS = 16;

    private static final int BUFFER_BYTES = 1 << 16;
    static final int MARK_BYTES = 4;

    /** Stands for bytes that the encoding does not allow. Unicode reserves it for such use inside a program. */
    static final char UNDECODABLE = '\uFFFF';

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final Reader text;
    private final Charset encoding;
    private final boolean passesUndecodable;
    private final boolean isSettled;
    private final boolean isFollowed;
    private long line = 1;
    private boolean isAfterCarriageReturn;
    private boolean hasEnded;
    private long recordLine = 1;
    private long recordChars;
    private int separator = -1;
    private long separators;

    private FileText(Reader text, Charset encoding, InputOptions options) {
        this.text = text;
        this.encoding = encoding;
        this.isSettled = options.decision.isPresent();
        this.isFollowed = options.isFollowed;
        this.passesUndecodable = options.leavesOutBadRows() || isSettled;
    }

    /** With --skip-bad and in a followed file, the text can have {@link #UNDECODABLE}, which concerns only its row. */
    static FileText open(InputStream file, InputOptions options) throws IOException {
        InputStream bytes = new BufferedInputStream(file, BUFFER_BYTES);
        try {
            bytes = Archives.unpack(bytes, peek(bytes));
            skipHole(bytes);
            Charset encoding = encoding(peek(bytes), options);
            CharsetDecoder decoder = encoding.newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .onUnmappableCharacter(CodingErrorAction.REPLACE)
                    .replaceWith(String.valueOf(UNDECODABLE));
            Reader text = new BufferedReader(new InputStreamReader(bytes, decoder), BUFFER_BYTES);
            text.mark(1);
            if (text.read() != BYTE_ORDER_MARK) {
                text.reset();
            }
            return new FileText(text, encoding, options);
        } catch (IOException | RuntimeException e) {
            bytes.close();
            throw e;
        }
    }

    /** If a log is emptied and its writer keeps its position, zeros take the place of the old text. */
    private static void skipHole(InputStream bytes) throws IOException {
        if (Arrays.equals(peek(bytes), new byte[MARK_BYTES])) {
            do {
                bytes.mark(1);
            } while (bytes.read() == 0);
            bytes.reset();
        }
    }

    /** A byte order mark in the first bytes counts more than --encoding. */
    static Charset encoding(byte[] first, InputOptions options) {
        try (BOMInputStream marked = BOMInputStream.builder()
                .setByteArray(first)
                .setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
                .get()) {
            return marked.hasBOM()
                    ? Charset.forName(marked.getBOMCharsetName())
                    : options.encoding.orElse(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] peek(InputStream bytes) throws IOException {
        bytes.mark(MARK_BYTES);
        byte[] first = bytes.readNBytes(MARK_BYTES);
        bytes.reset();
        return first;
    }

    /** @param isLog whether the file is a log, as far as the parser knows */
    BufferedReader lines(BooleanSupplier isLog) {
        return new BufferedReader(isFollowed ? new LineBreaker(this, isLog) : this);
    }

    /** Notes that a new record begins, so that the limit for one record counts from here. */
    void beginRecord(long atLine) {
        recordLine = atLine;
        recordChars = 0;
        separators = 0;
    }

    /** Returns whether a read has met the end of the text. A reader of lines does so before a line without an end. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Refuses records with too many fields from now on. */
    void limitFields(char fieldSeparator) {
        separator = fieldSeparator;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        int count = text.read(target, offset, length);
        hasEnded = count < 0;
        check(new String(target, offset, Math.max(0, count)));
        recordChars += count;
        if (recordChars > MAX_RECORD_CHARS) {
            throw new InputException(recordLine, "the record is longer than 16 MiB. Is a closing quote missing?");
        }
        if (recordChars > MAX_FIELDS) {
            separators += IntStream.range(offset, offset + count)
                    .filter(i -> target[i] == separator)
                    .count();
            if (separators > MAX_FIELDS) {
                throw new InputException(
                        recordLine,
                        "the row has more than a million delimiters. Check that this is a CSV or TSV file.");
            }
        }
        return count;
    }

    /** Counts the lines, and refuses what is not text. A search in a string is much faster than a loop. */
    private void check(String chunk) {
        int undecodable = passesUndecodable ? -1 : chunk.indexOf(UNDECODABLE);
        if (line == 1 && isBinary(chunk)) {
            throw notText();
        }
        countLines(undecodable < 0 ? chunk : chunk.substring(0, undecodable));
        if (undecodable >= 0) {
            throw notText();
        }
    }

    /** Below the first line, zero bytes are data, as after a crash, and a followed log can have any bytes. */
    private boolean isBinary(String firstChunk) {
        String firstLine = firstChunk.split("[\r\n]", 2)[0];
        if (firstLine.indexOf(0) >= 0) {
            return true;
        }
        boolean continuesAsText = isSettled && firstLine.indexOf(UNDECODABLE) < 0;
        return !continuesAsText && kindsOfControls(firstChunk) > MAX_KINDS_OF_CONTROLS;
    }

    /** A line ends with CR, LF or both, as it does for the parsers. A chunk can end between the two. */
    private void countLines(String chunk) {
        for (int end = chunk.indexOf('\r'); end >= 0; end = chunk.indexOf('\r', end + 1)) {
            line++;
        }
        for (int end = chunk.indexOf('\n'); end >= 0; end = chunk.indexOf('\n', end + 1)) {
            if (end == 0 ? !isAfterCarriageReturn : chunk.charAt(end - 1) != '\r') {
                line++;
            }
        }
        isAfterCarriageReturn = chunk.endsWith("\r");
    }

    private static long kindsOfControls(String chunk) {
        return IntStream.range(0, ' ').filter(each -> chunk.indexOf(each) >= 0).count();
    }

    private InputException notText() {
        return new InputException.NotText(
                line,
                "this is not " + encoding
                        + " text, gzip, zstd or zip. Decompress the file or export it as text, or specify"
                        + " its encoding, as in --encoding windows-1252 or --encoding UTF-16LE.");
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
