package io.tidemark.cli.input;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;

/** The content of a zip file that contains one file, as logging libraries write it. */
final class ZipContent extends InputStream {
    private final ZipInputStream zip;
    private boolean hasBegun;

    ZipContent(InputStream file) {
        // The entry names are not used, and ISO 8859-1 can decode any bytes without an error.
        this.zip = new ZipInputStream(file, StandardCharsets.ISO_8859_1);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        try {
            if (!hasBegun) {
                hasBegun = openNextFile();
                if (!hasBegun) {
                    throw new EOFException();
                }
            }
            int count = zip.read(target, offset, length);
            if (count < 0) {
                requireNoFurtherFile();
            }
            return count;
        } catch (EOFException | ZipException _) {
            throw new InputException("the zip file is incomplete, damaged or encrypted."
                    + " Extract it yourself, or download or copy it again.");
        }
    }

    private void requireNoFurtherFile() throws IOException {
        if (openNextFile()) {
            throw new InputException("this is a zip archive with several files, such as an Excel workbook."
                    + " Extract the files, or export it as CSV.");
        }
    }

    private boolean openNextFile() throws IOException {
        ZipEntry entry = zip.getNextEntry();
        while (entry != null && entry.isDirectory()) {
            entry = zip.getNextEntry();
        }
        return entry != null;
    }

    @Override
    public void close() throws IOException {
        zip.close();
    }
}
