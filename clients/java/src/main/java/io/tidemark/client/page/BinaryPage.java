package io.tidemark.client.page;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.wire.RecordPage;
import io.tidemark.wire.WireJson;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/** Reads the binary form of a page, which is faster than its JSON. docs/openapi.yaml has the format. */
public final class BinaryPage {
    private static final int LOG_APPEND_TIME = 1;
    private static final int ABORTED = 2;
    private static final int TOO_LARGE = 4;
    private static final int HAS_FIELDS = 8;
    private static final Set<String> SCHEMA_HEADERS = Set.of("__key_schema_id", "__value_schema_id");

    private static final ObjectNode OF_ABORTED = Page.JSON.createObjectNode().put("aborted", true);

    /** A zero, and the id of a schema. */
    private static final int SCHEMA_TAG_BYTES = 5;

    private final ByteBuffer rest;
    private final boolean isShared;
    private boolean mayHaveSchema;
    private boolean hasTooLarge;

    private BinaryPage(ByteBuffer rest, boolean isShared) {
        this.rest = rest;
        this.isShared = isShared;
    }

    /**
     * Returns the same page as the JSON form would. Only the JSON form has decoded records and the largest records. So
     * the result is empty if a record may have a schema or is too large, and also if the response is not a binary page.
     */
    public static Optional<Page> parse(byte[] response) {
        return new BinaryPage(ByteBuffer.wrap(response), /* isShared= */ false).page(/* needsDecoded= */ true);
    }

    /**
     * Works like {@link #parse}, but the records share the response's bytes. Records with a schema are accepted unless
     * {@code needsDecoded} is set.
     */
    public static Optional<Page> parseShared(byte[] response, boolean needsDecoded) {
        return new BinaryPage(ByteBuffer.wrap(response), /* isShared= */ true).page(needsDecoded);
    }

    private Optional<Page> page(boolean needsDecoded) {
        try {
            RecordPage fields = WireJson.read(Page.JSON.readTree(text(rest.getInt())), RecordPage.class)
                    .orElseThrow(IllegalArgumentException::new);
            Page page = new Page(fields, new ArrayList<>(), rest.capacity());
            while (rest.hasRemaining()) {
                page.records().add(record());
            }
            return hasTooLarge || (mayHaveSchema && needsDecoded) ? Optional.empty() : Optional.of(page);
        } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private ReadRecord record() throws IOException {
        int partition = rest.getInt();
        long offset = rest.getLong();
        long timestampMs = rest.getLong();
        int flags = rest.get();
        hasTooLarge |= (flags & TOO_LARGE) != 0;
        String type = (flags & LOG_APPEND_TIME) != 0 ? "LogAppendTime" : "CreateTime";
        return new ReadRecord(partition, offset, timestampMs, type, payload(), payload(), headers(), others(flags));
    }

    private ObjectNode others(int flags) throws IOException {
        ObjectNode flagged = (flags & ABORTED) != 0 ? OF_ABORTED : ReadRecord.NO_OTHERS;
        if ((flags & HAS_FIELDS) == 0) {
            return flagged;
        }
        return flagged.deepCopy().set("fields", Page.JSON.readTree(text(rest.getInt())));
    }

    private Payload payload() {
        int length = rest.getInt();
        if (length < 0) {
            return Payload.NONE;
        }
        int start = rest.position();
        mayHaveSchema |= length >= SCHEMA_TAG_BYTES && rest.get(start) == 0;
        if (isShared) {
            return bytes(start, length);
        }
        String text = text(length);
        return text.indexOf('\uFFFD') < 0 ? Payload.of(text) : bytes(start, length);
    }

    private Payload headers() {
        int start = rest.position();
        int count = rest.getInt();
        for (int i = 0; i < count; i++) {
            int nameLength = rest.getInt();
            if (nameLength > 0 && rest.get(rest.position()) == '_') {
                mayHaveSchema |= SCHEMA_HEADERS.contains(text(nameLength));
            } else {
                skip(nameLength);
            }
            skip(rest.getInt());
        }
        return count <= 0 ? Payload.NONE : bytes(start, rest.position() - start);
    }

    static ArrayNode headersIn(ByteBuffer binary) {
        BinaryPage part = new BinaryPage(binary.duplicate(), /* isShared= */ true);
        ArrayNode headers = Page.JSON.createArrayNode();
        for (int left = part.rest.getInt(); left > 0; left--) {
            ObjectNode header = headers.addObject().put("name", part.payload().shown());
            Payload value = part.payload();
            header.put("value", value.isNull() ? null : value.base64());
            if (!value.isNull()) {
                value.text().ifPresent(text -> header.put("text", text));
            }
        }
        return headers;
    }

    private void skip(int length) {
        rest.position(rest.position() + Math.max(0, length));
    }

    private String text(int length) {
        String text = new String(rest.array(), rest.arrayOffset() + rest.position(), length, StandardCharsets.UTF_8);
        rest.position(rest.position() + length);
        return text;
    }

    private Payload bytes(int start, int length) {
        rest.position(start + length);
        int from = rest.arrayOffset() + start;
        return Payload.of(
                isShared
                        ? ByteBuffer.wrap(rest.array(), from, length)
                        : ByteBuffer.wrap(Arrays.copyOfRange(rest.array(), from, from + length)));
    }
}
