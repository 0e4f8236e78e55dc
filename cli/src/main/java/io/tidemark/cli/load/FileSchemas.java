package io.tidemark.cli.load;

import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.SchemaStep;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.record.ClientDecoder;
import io.tidemark.schemas.record.MisfitException;
import io.tidemark.schemas.record.RecordPart;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Encodes the parts of one file's records that have a subject, and checks the others. Used by one thread at a time. */
final class FileSchemas implements SchemaStep {
    private final Map<RecordPart, FileEncoder> encoders = new EnumMap<>(RecordPart.class);
    private final ExportedSchemaCheck check;
    private final boolean again;

    /** A later pass need not check the lines before this one again. */
    private long checkedLine;

    /** What all files of a command share. */
    record OfCommand(Map<RecordPart, LoadSchemas> subjects, ExportedSchemaCheck check) {
        /** Returns the record with the bytes that these schemas give it. A part that does not fit its schema stays as it is. */
        NewRecord encode(NewRecord record, Map<RecordPart, FileEncoder.Choice> choices) {
            return new NewRecord(
                    record.timestampMs(),
                    encode(RecordPart.KEY, record, choices),
                    encode(RecordPart.VALUE, record, choices),
                    withoutSchemaHeaders(record, choices.keySet()));
        }

        private Optional<Bytes> encode(RecordPart part, NewRecord record, Map<RecordPart, FileEncoder.Choice> choices) {
            FileEncoder.Choice choice = choices.get(part);
            LoadSchemas subject = subjects.get(part);
            if (choice == null
                    || subject == null
                    || ClientDecoder.schemaPath(part, record)
                            .equals(Optional.of("/schemas/ids/" + choice.schemaId()))) {
                return part.of(record);
            }
            try {
                return check.decode(part, record)
                        .or(() -> part.of(record))
                        .map(subject.encoder(choice.schemaId())::encode);
            } catch (MisfitException | SchemaException _) {
                return part.of(record);
            }
        }
    }

    FileSchemas(OfCommand schemas, LoadHistory history, boolean again) {
        schemas.subjects().forEach((part, subject) -> encoders.put(part, new FileEncoder(subject, history, again)));
        this.check = schemas.check();
        this.again = again;
    }

    static String optionOf(RecordPart part) {
        return part == RecordPart.KEY ? "--key-subject" : "--subject";
    }

    /** Returns the schemas of the parts that it has encoded so far. */
    Map<RecordPart, FileEncoder.Choice> choices() {
        Map<RecordPart, FileEncoder.Choice> choices = new EnumMap<>(RecordPart.class);
        encoders.forEach((part, encoder) -> encoder.choice().ifPresent(choice -> choices.put(part, choice)));
        return choices;
    }

    @Override
    public Optional<String> optionForJson() {
        return encoders.keySet().stream().findFirst().map(FileSchemas::optionOf);
    }

    @Override
    public NewRecord apply(
            InputRecord input, Map<RecordPart, Decoded> decoded, Function<String, RuntimeException> refusal) {
        NewRecord record = input.record();
        if (!again && input.line() >= checkedLine) {
            checkedLine = input.line();
            decoded.forEach((part, exported) -> {
                if (!encoders.containsKey(part)) {
                    exported.json().ifPresent(json -> check.require(part, input, json));
                }
            });
        }
        if (encoders.isEmpty()) {
            return record;
        }
        return new NewRecord(
                record.timestampMs(),
                encoded(RecordPart.KEY, record, decoded, refusal),
                encoded(RecordPart.VALUE, record, decoded, refusal),
                withoutSchemaHeaders(
                        record,
                        encoders.keySet().stream().filter(decoded::containsKey).toList()));
    }

    /** A header that names the old schema would count more than the id in front of the new bytes. */
    private static List<RecordHeader> withoutSchemaHeaders(NewRecord record, Collection<RecordPart> parts) {
        return record.headers().stream()
                .filter(header -> parts.stream().noneMatch(part -> header.name().equals(part.header())))
                .toList();
    }

    private Optional<Bytes> encoded(
            RecordPart part,
            NewRecord record,
            Map<RecordPart, Decoded> decoded,
            Function<String, RuntimeException> refusal) {
        FileEncoder encoder = encoders.get(part);
        if (encoder == null || part.of(record).isEmpty()) {
            return part.of(record);
        }
        // The id of a schema begins with a zero byte, and JSON never does.
        Bytes json = Optional.ofNullable(decoded.get(part))
                .map(Decoded::json)
                .orElseGet(() -> part.of(record).filter(bytes -> bytes.isEmpty() || bytes.at(0) != 0))
                .orElseThrow(() -> refusal.apply(
                        optionOf(part) + " requires JSON, but the record could not be decoded when it was exported."));
        // Many files begin with the same key, so the value helps to tell them apart.
        return Optional.of(encoder.encode(
                json, part == RecordPart.KEY ? record.value().orElse(Bytes.EMPTY) : Bytes.EMPTY, refusal));
    }
}
