package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.InputFile;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Recognises the value of the last loaded record, also after it has grown. It holds only hashes, because all users of
 * {@code load} can read the checkpoints.
 *
 * @param whole the value as it was loaded
 * @param stem the beginning of the value that stays when its last line gets its end
 */
record LastValue(Growth growth, Beginning whole, Beginning stem) {
    private static final Bytes END_OF_ROW = Bytes.utf8("\"}");

    /** How the last record of a file can change when text is appended. */
    enum Growth {
        NONE,

        /** More lines can belong to it. */
        LINES,

        /** Its last line has no end. That line may grow, or turn out to begin the next record. */
        OPEN_LINE,

        /** It is a row without an end, so its last field may grow. */
        OPEN_ROW;

        static Growth of(InputFile file, boolean endsWithWholeLine) {
            if (file.acceptsText()) {
                return endsWithWholeLine ? LINES : OPEN_LINE;
            }
            return switch (file.summary().format()) {
                case CSV, TSV -> endsWithWholeLine ? NONE : OPEN_ROW;
                default -> NONE;
            };
        }
    }

    /** The first bytes of a value. */
    record Beginning(int size, String hash) {
        static Beginning of(Bytes value, int size) {
            return new Beginning(size, RecordHashes.of(value.slice(0, size)));
        }

        boolean begins(Bytes value) {
            return value.size() >= size && equals(of(value, size));
        }

        boolean isWholeLinesOf(Bytes value) {
            return begins(value) && (value.size() == size || value.at(size) == '\n');
        }
    }

    static LastValue of(InputRecord last, Growth growth) {
        Bytes value = last.value();
        int stemBytes = switch (growth) {
            case NONE, LINES -> value.size();
            case OPEN_LINE -> sizeWithoutLastLine(value);
            case OPEN_ROW -> Math.max(0, value.size() - END_OF_ROW.size());
        };
        return new LastValue(growth, Beginning.of(value, value.size()), Beginning.of(value, stemBytes));
    }

    private static int sizeWithoutLastLine(Bytes value) {
        int size = value.size();
        while (size > 0 && value.at(size - 1) != '\n') {
            size--;
        }
        while (size > 0 && value.at(size - 1) == '\n') {
            size--;
        }
        return size == 0 ? value.size() : size;
    }

    boolean isValueOf(InputRecord record) {
        return record.value().size() == whole.size() && whole.begins(record.value());
    }

    /** Returns whether appended text can have turned this value into the other value of that record. */
    boolean hasGrownInto(InputRecord record) {
        Bytes value = record.value();
        return !isValueOf(record)
                && switch (growth) {
                    case NONE -> false;
                    case LINES -> whole.isWholeLinesOf(value);
                    case OPEN_LINE -> whole.begins(value) || stem.isWholeLinesOf(value);
                    case OPEN_ROW -> stem.begins(value);
                };
    }

    /** Returns the record without what it has gained since. */
    InputRecord before(InputRecord record) {
        if (!hasGrownInto(record)) {
            return record;
        }
        Bytes old = record.value().slice(0, loadedBytes(record));
        return record.withValue(growth == Growth.OPEN_ROW ? Bytes.concat(List.of(old, END_OF_ROW)) : old);
    }

    /** Returns what the record has gained, as a record with the same time. A part of a row is useless, so a row stays whole. */
    Optional<InputRecord> gain(InputRecord record) {
        if (!hasGrownInto(record)) {
            return Optional.empty();
        }
        if (growth == Growth.OPEN_ROW) {
            return Optional.of(record);
        }
        Bytes value = record.value();
        int start = loadedBytes(record);
        while (start < value.size() && value.at(start) == '\n') {
            start++;
        }
        return start == value.size()
                ? Optional.empty()
                : Optional.of(record.withValue(value.slice(start, value.size() - start)));
    }

    private int loadedBytes(InputRecord record) {
        return growth != Growth.OPEN_ROW && whole.begins(record.value()) ? whole.size() : stem.size();
    }

    ObjectNode encode() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("growth", growth.name())
                .put("bytes", whole.size())
                .put("sha256", whole.hash());
        if (!stem.equals(whole)) {
            json.put("stem_bytes", stem.size()).put("stem_sha256", stem.hash());
        }
        return json;
    }

    static LastValue decode(JsonNode json) {
        Beginning whole =
                new Beginning(json.path("bytes").asInt(), json.path("sha256").asText());
        Beginning stem = new Beginning(
                json.path("stem_bytes").asInt(whole.size()),
                json.path("stem_sha256").asText(whole.hash()));
        return new LastValue(Growth.valueOf(json.path("growth").asText()), whole, stem);
    }
}
