package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.tidemark.api.search.FieldNode.Array;
import io.tidemark.api.search.FieldNode.Member;
import io.tidemark.api.search.FieldNode.Scalar;
import io.tidemark.api.search.FieldNode.Scalar.Kind;
import io.tidemark.api.search.FieldNode.Struct;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.schemas.record.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the trees for the JSON of one record, and counts their memory. Used by one thread. */
final class RecordTreeReader {
    private static final int MAX_NODES = 500_000;
    private static final int MEMORY_PER_NODE = 120;

    /**
     * The worst case for each input byte: a copy of the input, its decoded text, a copy of one string, and that string
     * in UTF-8.
     */
    private static final int MEMORY_PER_BYTE = 8;

    /**
     * A factory caches up to 6,000 field names. Larger JSON can have long names, so it gets a temporary factory
     * instead.
     */
    private static final int MAX_BYTES_WITH_SHARED_NAMES = 2_048;

    private final JsonFactory parsers;
    private final WorkMemory.Share memory;
    private long memoryBytes;
    private int nodes;

    RecordTreeReader(JsonFactory parsers, WorkMemory.Share memory) {
        this.parsers = parsers;
        this.memory = memory;
    }

    /** Waits for the memory that the work on one more key, value or header needs. */
    void reserveFor(Bytes part) {
        memoryBytes += (long) MEMORY_PER_BYTE * part.size();
        memory.growTo(memoryBytes);
    }

    /** Returns empty unless the bytes are JSON up to their end. */
    Optional<FieldNode> read(Bytes source, PathNode path, ValueType type) throws TooCostlyException {
        JsonFactory factory = source.size() <= MAX_BYTES_WITH_SHARED_NAMES ? parsers : parsers.copy();
        try (JsonParser json = factory.createParser(source.toByteArray())) {
            if (json.nextToken() == null) {
                return Optional.empty();
            }
            FieldNode root = read(json, source, path, type);
            return json.nextToken() == null ? Optional.of(root) : Optional.empty();
        } catch (StreamConstraintsException _) {
            throw new TooCostlyException();
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }

    /** Reads the current value to its end. */
    private FieldNode read(JsonParser json, Bytes source, PathNode path, ValueType type)
            throws IOException, TooCostlyException {
        nodes++;
        if (nodes > MAX_NODES) {
            throw new TooCostlyException();
        }
        memoryBytes += MEMORY_PER_NODE;
        memory.growTo(memoryBytes);
        return switch (json.currentToken()) {
            case START_OBJECT -> readObject(json, source, path, type);
            case START_ARRAY -> readArray(json, source, path, type);
            case VALUE_STRING -> new Scalar(json.getText(), Kind.STRING, type);
            default -> new Scalar(json.getText(), json.isNaN() ? Kind.NOT_FINITE : Kind.LITERAL, type);
        };
    }

    private Array readArray(JsonParser json, Bytes source, PathNode path, ValueType type)
            throws IOException, TooCostlyException {
        int start = path.isWanted() ? offsetOf(json) : -1;
        List<FieldNode> elements = new ArrayList<>();
        int size = 0;
        while (json.nextToken() != JsonToken.END_ARRAY) {
            size++;
            if (path.isWanted() || json.currentToken().isStructStart()) {
                elements.add(read(json, source, path, type.element()));
            }
        }
        return new Array(elements, size, type, upToHere(json, source, start));
    }

    private Struct readObject(JsonParser json, Bytes source, PathNode path, ValueType type)
            throws IOException, TooCostlyException {
        int start = path.isWanted() ? offsetOf(json) : -1;
        List<Member> members = new ArrayList<>(4);
        Optional<FieldNode> meaning = Optional.empty();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            PathNode child = path.child(name);
            if (type.isWrapper()) {
                meaning = readBranch(json, source, path, type.field(name), members);
            } else if (child != null) {
                members.add(new Member(name, read(json, source, child, type.field(name)), /* isShown= */ true));
            } else {
                json.skipChildren();
            }
        }
        Bytes whole = upToHere(json, source, start);
        if (type.isEncoded() && path.isWanted()) {
            meaning = readMeant(type.decode(whole.utf8()), path, ValueType.ANY);
        }
        if (!type.equals(ValueType.ANY)) {
            addUnset(members, path, type);
        }
        return new Struct(members, type, whole, meaning);
    }

    /** Returns the value in the wrapper of a union. If a path names the branch, that value is a member too. */
    private Optional<FieldNode> readBranch(
            JsonParser json, Bytes source, PathNode path, ValueType branch, List<Member> members)
            throws IOException, TooCostlyException {
        String name = json.currentName();
        PathNode child = path.child(name);
        if (child == null) {
            return Optional.of(read(json, source, path, branch));
        }
        int start = offsetOf(json);
        FieldNode value = read(json, source, child, branch);
        members.add(new Member(name, value, /* isShown= */ true));
        return child.equals(path) || value instanceof Scalar
                ? Optional.of(value)
                : read(upToHere(json, source, start), path, branch);
    }

    /** The JSON of Protobuf leaves out a field that has its default value. */
    private void addUnset(List<Member> members, PathNode path, ValueType type) throws TooCostlyException {
        for (String name : path.childNames()) {
            PathNode child = path.child(name);
            ValueType field = type.field(name);
            if (child != null && members.stream().map(Member::name).noneMatch(name::equals)) {
                readMeant(field.unset(), child, field)
                        .ifPresent(zero -> members.add(new Member(name, zero, /* isShown= */ false)));
            }
        }
    }

    private Optional<FieldNode> readMeant(Optional<String> json, PathNode path, ValueType type)
            throws TooCostlyException {
        return json.isPresent() ? read(Bytes.utf8(json.get()), path, type) : Optional.empty();
    }

    private static int offsetOf(JsonParser json) {
        return (int) json.currentTokenLocation().getByteOffset();
    }

    /**
     * Returns the source of the object or array that the parser has just finished, or no bytes if {@code start} is -1.
     */
    private static Bytes upToHere(JsonParser json, Bytes source, int start) {
        return start < 0 ? Bytes.EMPTY : source.slice(start, offsetOf(json) + 1 - start);
    }
}
