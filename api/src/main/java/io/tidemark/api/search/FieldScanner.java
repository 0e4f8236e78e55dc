package io.tidemark.api.search;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.logformat.ParsedLine;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.api.search.FieldNode.Member;
import io.tidemark.api.search.FieldNode.Scalar;
import io.tidemark.api.search.FieldNode.Struct;
import io.tidemark.api.search.Fields.Header;
import io.tidemark.api.search.Fields.Part;
import io.tidemark.api.search.Fields.Undecoded;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.Decoded;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.schemas.record.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The only reader of fields. It takes all paths of a query, reads each record once, and returns its {@link Fields}.
 * They come from JSON, from the JSON of a schema, or from the format of a log line. Thread-safe.
 *
 * <p>Loops that run for each record have no iterator, here and in the code that walks the tree, because the C1 compiler
 * would allocate it.
 */
final class FieldScanner {
    private static final JsonFactory STRICT_JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .build();

    /**
     * Python writes NaN and Infinity into its JSON. Subscriptions follow Lambda, which treats such a value as plain
     * text.
     */
    static final JsonFactory JSON_OF_READS = STRICT_JSON
            .rebuild()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private final PathNode paths;
    private final LogFormats formats;
    private final boolean isForRead;

    /** Each query has its own factory, so that the field names that Jackson caches are freed with the query. */
    private final JsonFactory parsers;

    /** Provides the JSON of a key or value that has a schema. */
    @FunctionalInterface
    interface DecodedJson {
        Optional<Bytes> of(RecordPart part);
    }

    private FieldScanner(PathNode paths, LogFormats formats, boolean isForRead) {
        this.paths = paths;
        this.formats = formats;
        this.isForRead = isForRead;
        this.parsers = (isForRead ? JSON_OF_READS : STRICT_JSON).copy();
    }

    static FieldScanner forRead(PathNode paths, LogFormats formats) {
        return new FieldScanner(paths, formats, /* isForRead= */ true);
    }

    static FieldScanner forSubscription(PathNode paths) {
        return new FieldScanner(paths, LogFormats.NONE, /* isForRead= */ false);
    }

    Fields scan(StoredRecord record, RecordDecoder decoder) throws TooCostlyException {
        return scan(record, decoder, part -> decoder.decode(part, record).flatMap(Decoded::json));
    }

    Fields scan(StoredRecord record, RecordDecoder decoder, DecodedJson decoded) throws TooCostlyException {
        PathNode keyPaths = paths.child("key");
        PathNode valuePaths = paths.child("value");
        // Decoding may wait for the store, so it happens before any memory is reserved.
        Optional<Source> key =
                keyPaths == null ? Optional.empty() : source(RecordPart.KEY, keyPaths, record, decoder, decoded);
        Optional<Source> value =
                valuePaths == null ? Optional.empty() : source(RecordPart.VALUE, valuePaths, record, decoder, decoded);
        return scan(record, key, value);
    }

    /** Scans a record whose key and value have no schema, or have been replaced by their JSON. */
    Fields scanDecoded(StoredRecord record) throws TooCostlyException {
        return scan(
                record,
                plain(record.key(), paths.child("key"), /* mayBeLine= */ false),
                plain(record.value(), paths.child("value"), /* mayBeLine= */ true));
    }

    private static Optional<Source> plain(Optional<Bytes> data, @Nullable PathNode partPaths, boolean mayBeLine) {
        if (data.isEmpty() || partPaths == null) {
            return Optional.empty();
        }
        return Optional.of(new Source(data.get(), partPaths, Optional.empty(), Optional.empty(), mayBeLine));
    }

    private Fields scan(StoredRecord record, Optional<Source> key, Optional<Source> value) throws TooCostlyException {
        WorkMemory.Share memory = WorkMemory.PROCESS.newShare();
        try {
            RecordTreeReader trees = new RecordTreeReader(parsers, memory);
            return new Fields(read(key, trees), read(value, trees), readHeaders(record, trees), memory);
        } catch (TooCostlyException | RuntimeException | Error e) {
            memory.close();
            throw e;
        }
    }

    /** A part before it is parsed. */
    private record Source(
            Bytes bytes,
            PathNode paths,
            Optional<ValueType> schema,
            Optional<Undecoded> undecoded,
            boolean mayBeLine) {}

    private Optional<Source> source(
            RecordPart part, PathNode partPaths, StoredRecord record, RecordDecoder decoder, DecodedJson decoded) {
        Optional<Bytes> stored = part.of(record);
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        Optional<Bytes> json = decoded.of(part);
        if (json.isPresent()) {
            Optional<ValueType> schema = Optional.of(decoder.typeOf(part, record));
            return Optional.of(new Source(json.get(), partPaths, schema, Optional.empty(), /* mayBeLine= */ false));
        }
        Optional<Undecoded> undecoded = undecoded(part, record, decoder);
        boolean mayBeLine = part == RecordPart.VALUE && undecoded.isEmpty();
        return Optional.of(new Source(stored.get(), partPaths, Optional.empty(), undecoded, mayBeLine));
    }

    /** A subscription treats data that cannot be decoded like any other bytes. */
    private Optional<Undecoded> undecoded(RecordPart part, StoredRecord record, RecordDecoder decoder) {
        if (!isForRead || !RecordDecoder.namesSchema(part, record)) {
            return Optional.empty();
        }
        return decoder.whyUndecoded(part, record)
                .map(cause -> new Undecoded(cause, decoder.decode(part, record).isPresent()));
    }

    private List<Header> readHeaders(StoredRecord record, RecordTreeReader trees) throws TooCostlyException {
        PathNode headerPaths = paths.child(EventFilter.HEADERS);
        if (headerPaths == null) {
            return List.of();
        }
        List<Header> headers = new ArrayList<>();
        for (int i = 0; i < record.headers().size(); i++) {
            RecordHeader header = record.headers().get(i);
            PathNode path = headerPaths.child(header.name());
            if (path != null) {
                Optional<Source> source = plain(header.value(), path, /* mayBeLine= */ false);
                headers.add(new Header(header.name(), read(source, trees)));
            }
        }
        return headers;
    }

    private Optional<Part> read(Optional<Source> given, RecordTreeReader trees) throws TooCostlyException {
        if (given.isEmpty()) {
            return Optional.empty();
        }
        Source source = given.get();
        Bytes bytes = source.bytes();
        trees.reserveFor(bytes);
        ValueType type = source.schema().orElse(ValueType.ANY);
        Optional<FieldNode> json = source.schema().isPresent() || mayBeJson(bytes)
                ? trees.read(bytes, source.paths(), type)
                : Optional.empty();
        Part part = new Part(bytes, type, json, Optional.empty(), Optional.empty(), source.undecoded());
        return Optional.of(source.mayBeLine() && !part.isContainer() ? withLine(part, source.paths(), trees) : part);
    }

    /** Also validates UTF-8, because the parser does not validate the strings that it skips. */
    private static boolean mayBeJson(Bytes bytes) {
        return !bytes.isEmpty()
                && "{[\" \t\r\n".indexOf(bytes.at(0)) >= 0
                && (bytes.isAscii()
                        || StrictUtf8Codec.decode(bytes.toByteArray()).isPresent());
    }

    private Part withLine(Part part, PathNode valuePaths, RecordTreeReader trees) throws TooCostlyException {
        // A producer that serializes its values as JSON stores a log line as a JSON string.
        Bytes text = part.json().orElse(null) instanceof Scalar string ? Bytes.utf8(string.text()) : part.bytes();
        Optional<ParsedLine> line = formats.parse(text);
        if (line.isEmpty()) {
            Optional<UnparsedText> unparsed = reported(UnparsedText.ofLine(text, formats));
            return new Part(part.bytes(), part.type(), part.json(), Optional.empty(), unparsed, Optional.empty());
        }
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < line.get().fields().size(); i++) {
            ParsedLine.Field field = line.get().fields().get(i);
            addIfNeeded(members, valuePaths, field.name(), field.value());
        }
        Optional<Bytes> defaultLevel = line.get().defaultLevel();
        Optional<UnparsedText> unparsed = Optional.empty();
        if (line.get().rest().isPresent()) {
            Bytes rest = line.get().rest().get();
            Optional<FieldNode> json = mayBeJson(rest) ? trees.read(rest, valuePaths, ValueType.ANY) : Optional.empty();
            if (json.orElse(null) instanceof Struct object) {
                members.addAll(object.members());
            } else {
                addUnlessPresent(members, valuePaths, ParsedLine.MESSAGE, rest);
                unparsed = reported(new UnparsedText(rest, formats, /* isMessage= */ true, defaultLevel.isPresent()));
            }
        }
        if (defaultLevel.isPresent()) {
            addUnlessPresent(members, valuePaths, ParsedLine.LEVEL, defaultLevel.get());
        }
        Struct fields = Struct.ofLine(members);
        return new Part(part.bytes(), part.type(), part.json(), Optional.of(fields), unparsed, Optional.empty());
    }

    private static void addUnlessPresent(List<Member> members, PathNode valuePaths, String name, Bytes value) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).name().equals(name)) {
                return;
            }
        }
        addIfNeeded(members, valuePaths, name, value);
    }

    private static void addIfNeeded(List<Member> members, PathNode valuePaths, String name, Bytes value) {
        if (valuePaths.child(name) != null) {
            Scalar text = new Scalar(value.utf8(), Scalar.Kind.UNTYPED, ValueType.ANY);
            members.add(new Member(name, text, /* isShown= */ true));
        }
    }

    private Optional<UnparsedText> reported(UnparsedText text) {
        return formats.reportsUnparsedText() ? Optional.of(text) : Optional.empty();
    }
}
