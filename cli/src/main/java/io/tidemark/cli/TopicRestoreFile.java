package io.tidemark.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.ExportedRecord;
import io.tidemark.common.Bytes;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The file of a single-topic restore. It gets its name only when it is complete, so that nobody loads a part of a
 * topic. Until then its name ends with {@code .incomplete}, and the next run replaces what a killed one has left there.
 * Used by one thread at a time.
 */
final class TopicRestoreFile extends OutputStream {
    private final Path path;
    private final Path draft;
    private final FileChannel channel;
    private final OutputStream out;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final List<String> leftOut = new ArrayList<>();
    private long lines;

    private TopicRestoreFile(Path path, Path draft, FileChannel channel) {
        this.path = path;
        this.draft = draft;
        this.channel = channel;
        this.out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
    }

    static TopicRestoreFile create(Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailure(
                    path + " already exists, and will not be overwritten. Specify a different --output.");
        }
        if (path.getParent() != null && !Files.isDirectory(path.getParent())) {
            throw new CommandFailure("The output cannot be written: there is no directory " + path.getParent() + ".");
        }
        Path draft = Path.of(path + ".incomplete");
        FileChannel channel =
                FileChannel.open(draft, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        boolean isLocked = channel.tryLock() != null;
        // The other run may have given this file its name just now.
        if (!isLocked || Files.exists(path)) {
            channel.close();
            throw new CommandFailure("Another restore is writing " + draft
                    + ". Wait for it to finish, or specify a different --output.");
        }
        return new TopicRestoreFile(path, draft, channel.truncate(0));
    }

    Path path() {
        return path;
    }

    Path draft() {
        return draft;
    }

    long lines() {
        return lines;
    }

    /**
     * Returns the positions of the records that are too large for a load. One of them would stop it, so the file lacks
     * them.
     */
    List<String> leftOut() {
        return leftOut;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        int start = from;
        for (int i = from; i < from + length; i++) {
            if (bytes[i] == '\n') {
                line.write(bytes, start, i + 1 - start);
                endLine(Bytes.wrap(line.toByteArray()));
                start = i + 1;
            }
        }
        line.write(bytes, start, from + length - start);
    }

    private void endLine(Bytes json) throws IOException {
        if (ExportedRecord.isTooLarge(json)) {
            JsonNode record = StrictJsonMapper.read(json.utf8());
            leftOut.add("partition " + record.path("partition_id") + ", offset " + record.path("offset"));
        } else {
            line.writeTo(out);
            lines++;
        }
        line.reset();
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }

    /** Gives the file its name. Throws if another file has taken that name meanwhile. */
    void complete() throws IOException {
        flush();
        channel.force(true);
        Files.move(draft, path);
        channel.close();
    }

    /** Keeps an incomplete file if it has records, because they may be all that can be saved. */
    @Override
    public void close() throws IOException {
        try (channel) {
            if (channel.isOpen() && lines == 0) {
                Files.deleteIfExists(draft);
            }
        }
    }
}
