package io.tidemark.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.Fields.Payload;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the binary form of a page, which is faster than its JSON. docs/openapi.yaml has the format. */
final class BinaryPage {
    private static final int TOO_LARGE = 4;
    private static final Set<String> SCHEMA_HEADERS = Set.of("__key_schema_id", "__value_schema_id");

    /** A zero, and the id of a schema. */
    private static final int SCHEMA_TAG_BYTES = 5;

    private final ByteBuffer rest;
    private boolean needsJson;

    private BinaryPage(byte[] answer) {
        rest = ByteBuffer.wrap(answer);
    }

    /**
     * Returns the page as its JSON would give it. Only that form has decoded records, and the largest ones. So the result is
     * empty if a record may have a schema or is too large, and if the answer is something else.
     */
    static Optional<Page> parse(byte[] answer) {
        try {
            return new BinaryPage(answer).page();
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private Optional<Page> page() {
        Page page = new Page(Json.parse(text(rest.getInt())), new ArrayList<>(), rest.capacity(), Map.of());
        while (rest.hasRemaining()) {
            page.records().add(record());
        }
        return needsJson ? Optional.empty() : Optional.of(page);
    }

    private Fields record() {
        int partition = rest.getInt();
        long offset = rest.getLong();
        long timestampMs = rest.getLong();
        needsJson |= (rest.get() & TOO_LARGE) != 0;
        return new Fields(partition, offset, timestampMs, payload(), payload(), headers(rest.getInt()));
    }

    private Payload payload() {
        int length = rest.getInt();
        if (length < 0) {
            return Payload.NONE;
        }
        int start = rest.position();
        needsJson |= length >= SCHEMA_TAG_BYTES && rest.get(start) == 0;
        String text = text(length);
        return text.indexOf('\uFFFD') < 0 ? new Payload(text, false) : new Payload(base64(start, length), true);
    }

    private ObjectNode headers(int count) {
        ObjectNode others = count == 0 ? Fields.NO_OTHERS : Json.object();
        for (int i = 0; i < count; i++) {
            String name = text(rest.getInt());
            needsJson |= SCHEMA_HEADERS.contains(name);
            int length = rest.getInt();
            String value = length < 0 ? null : base64(rest.position(), length);
            others.withArrayProperty("headers").addObject().put("name", name).put("value", value);
        }
        return others;
    }

    private String text(int length) {
        String text = new String(rest.array(), rest.position(), length, StandardCharsets.UTF_8);
        rest.position(rest.position() + length);
        return text;
    }

    private String base64(int start, int length) {
        rest.position(start + length);
        return Base64.getEncoder().encodeToString(Arrays.copyOfRange(rest.array(), start, start + length));
    }
}
