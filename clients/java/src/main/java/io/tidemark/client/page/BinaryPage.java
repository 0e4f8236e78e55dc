package io.tidemark.client.page;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;

/** Reads the binary form of a page, which is faster than its JSON. docs/openapi.yaml has the format. */
public final class BinaryPage {
    private static final int LOG_APPEND_TIME = 1;
    private static final int ABORTED = 2;
    private static final int TOO_LARGE = 4;
    private static final Set<String> SCHEMA_HEADERS = Set.of("__key_schema_id", "__value_schema_id");

    /** A zero, and the id of a schema. */
    private static final int SCHEMA_TAG_BYTES = 5;

    private final ByteBuffer rest;
    private final boolean isRaw;
    private boolean mayHaveSchema;
    private boolean hasTooLarge;

    private BinaryPage(byte[] answer, boolean isRaw) {
        this.rest = ByteBuffer.wrap(answer);
        this.isRaw = isRaw;
    }

    /**
     * Returns the page as its JSON would give it, but headers have no {@code text}. Only JSON has decoded records, and the
     * largest ones. So the result is empty if a record may have a schema or is too large, and if the answer is something else.
     */
    public static Optional<Page> parse(byte[] answer) {
        return new BinaryPage(answer, /* isRaw= */ false).page();
    }

    /** Works like {@link #parse} for a caller that needs nothing decoded. The records share the bytes of the answer. */
    public static Optional<Page> parseRaw(byte[] answer) {
        return new BinaryPage(answer, /* isRaw= */ true).page();
    }

    private Optional<Page> page() {
        try {
            Page page = new Page(Page.JSON.readTree(text(rest.getInt())), new ArrayList<>(), rest.capacity());
            while (rest.hasRemaining()) {
                page.records().add(record());
            }
            return hasTooLarge || (mayHaveSchema && !isRaw) ? Optional.empty() : Optional.of(page);
        } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private ReadRecord record() {
        int partition = rest.getInt();
        long offset = rest.getLong();
        long timestampMs = rest.getLong();
        int flags = rest.get();
        hasTooLarge |= (flags & TOO_LARGE) != 0;
        String type = (flags & LOG_APPEND_TIME) != 0 ? "LogAppendTime" : "CreateTime";
        return new ReadRecord(
                partition,
                offset,
                timestampMs,
                type,
                payload(),
                payload(),
                others(rest.getInt(), (flags & ABORTED) != 0));
    }

    private Payload payload() {
        int length = rest.getInt();
        if (length < 0) {
            return Payload.NONE;
        }
        int start = rest.position();
        if (isRaw) {
            rest.position(start + length);
            return Payload.of(ByteBuffer.wrap(rest.array(), start, length));
        }
        mayHaveSchema |= length >= SCHEMA_TAG_BYTES && rest.get(start) == 0;
        String text = text(length);
        return text.indexOf('\uFFFD') < 0 ? Payload.of(text) : Payload.of(ByteBuffer.wrap(copy(start, length)));
    }

    private ObjectNode others(int headers, boolean isAborted) {
        ObjectNode others = headers == 0 && !isAborted ? ReadRecord.NO_OTHERS : Page.JSON.createObjectNode();
        for (int i = 0; i < headers; i++) {
            String name = text(rest.getInt());
            mayHaveSchema |= SCHEMA_HEADERS.contains(name);
            int length = rest.getInt();
            String value = length < 0 ? null : Base64.getEncoder().encodeToString(copy(rest.position(), length));
            others.withArrayProperty("headers").addObject().put("name", name).put("value", value);
        }
        return isAborted ? others.put("aborted", true) : others;
    }

    private String text(int length) {
        String text = new String(rest.array(), rest.position(), length, StandardCharsets.UTF_8);
        rest.position(rest.position() + length);
        return text;
    }

    private byte[] copy(int start, int length) {
        rest.position(start + length);
        return Arrays.copyOfRange(rest.array(), start, start + length);
    }
}
