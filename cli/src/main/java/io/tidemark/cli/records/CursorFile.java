package io.tidemark.cli.records;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.CommandFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/** The file of {@code read --cursor-file}: one JSON object, which is replaced as a whole. One command has it at a time. */
final class CursorFile implements AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String FORMAT = "tidemark_read_cursor";
    private static final int MAX_BYTES = 16 << 20;

    private final Path typed;
    private final Path path;
    private final FileChannel lock;

    CursorFile(Path typed, AppendedOutput output) {
        this.typed = typed;
        try {
            this.path = Files.exists(typed) ? typed.toRealPath() : typed.toAbsolutePath();
            if (Files.exists(path) && !Files.isRegularFile(path)) {
                throw new CommandFailure("--cursor-file requires a regular file, but " + typed + " is not one.");
            }
            if (output.goesTo(path) || output.goesTo(sibling(".new")) || output.goesTo(sibling(".lock"))) {
                throw new CommandFailure(
                        "The output is redirected to the cursor file " + typed + ". Use a different file.");
            }
            if (Files.exists(path) && Files.size(path) == 0 && output.size() > 0) {
                throw new CommandFailure("The cursor file " + typed
                        + " is empty, but the output file is not, so its records could be duplicated."
                        + " To start from the beginning, delete the cursor file.");
            }
            this.lock = FileChannel.open(sibling(".lock"), CREATE, WRITE);
            if (!tryLock()) {
                lock.close();
                throw new CommandFailure(
                        "Another command is reading with the cursor file " + typed + ". Wait until it has finished.");
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private boolean tryLock() throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    Path name() {
        return typed;
    }

    /** Returns empty if the file is missing or empty, as {@code mktemp} leaves it. */
    Optional<ObjectNode> read() {
        try {
            if (!Files.exists(path) || Files.size(path) == 0) {
                return Optional.empty();
            }
            return Optional.of(parse().filter(json -> json.path(FORMAT).asInt() == 1)
                    .map(ObjectNode.class::cast)
                    .orElseThrow(() -> new CommandFailure(
                            typed + " is not a cursor file of \"tidemark read\", or was written by a later"
                                    + " release. Use a different file for --cursor-file.")));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private Optional<JsonNode> parse() throws IOException {
        byte[] content = Files.size(path) > MAX_BYTES ? new byte[0] : Files.readAllBytes(path);
        try {
            return Optional.of(MAPPER.readTree(content));
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }

    /** After a crash, the file has its old content or the new one. */
    void write(ObjectNode content) {
        Path next = sibling(".new");
        try {
            try (FileChannel file = FileChannel.open(next, CREATE, WRITE, TRUNCATE_EXISTING)) {
                if (Files.exists(path)
                        && path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    Files.setPosixFilePermissions(next, Files.getPosixFilePermissions(path));
                }
                ByteBuffer json = ByteBuffer.wrap(MAPPER.writeValueAsBytes(
                        MAPPER.createObjectNode().put(FORMAT, 1).setAll(content)));
                while (json.hasRemaining()) {
                    file.write(json);
                }
                file.force(/* metaData= */ true);
            }
            Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private Path sibling(String ending) {
        return path.resolveSibling(path.getFileName() + ending);
    }

    private CommandFailure failure(IOException problem) {
        String reason = switch (problem) {
            case NoSuchFileException _ -> "its directory does not exist";
            case AccessDeniedException _ -> "you need write permission for the file and its directory";
            default -> String.valueOf(problem.getMessage());
        };
        return new CommandFailure("The cursor file " + typed + " cannot be used: " + reason + ".");
    }

    /** The lock file stays. If it were deleted, two commands could each lock another file of that name. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw failure(e);
        }
    }
}
