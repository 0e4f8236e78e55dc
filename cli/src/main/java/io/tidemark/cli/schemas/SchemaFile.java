package io.tidemark.cli.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.input.BOMInputStream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name a schema in a file, and its subject. A command includes them as a mixin. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class SchemaFile {
    private static final Map<String, SchemaType> BY_EXTENSION =
            Map.of("avsc", SchemaType.AVRO, "proto", SchemaType.PROTOBUF, "json", SchemaType.JSON);
    private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+?)(?::(\\d{1,9}|latest))?");

    @Parameters(paramLabel = "FILE", description = "the schema: an .avsc, .proto or .json file")
    Path file;

    @Option(
            names = "--subject",
            paramLabel = "SUBJECT",
            required = true,
            description =
                    "TOPIC-value for a topic's values, TOPIC-key for its keys, or any name for a" + " shared type")
    String subject;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "avro, protobuf, or json for JSON Schema (default: based on the file extension)")
    Optional<SchemaType> type = Optional.empty();

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT[:VERSION]",
            description = "a registered schema that this one refers to."
                    + " NAME is the Avro type, the Protobuf import or the $ref. May be repeated")
    List<String> references = new ArrayList<>();

    /** Returns the body of a request to the registry. */
    ObjectNode toJson() {
        String text = read();
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("schemaType", type.orElseGet(() -> typeOf(text)).name())
                .put("schema", text);
        for (String reference : references) {
            Matcher parts = REFERENCE.matcher(reference);
            if (!parts.matches()) {
                throw new CommandFailure(
                        "--reference must look like shop.Money=money or shop.Money=money:2, not " + reference + ".");
            }
            json.withArrayProperty("references")
                    .addObject()
                    .put("name", parts.group(1))
                    .put("subject", parts.group(2))
                    .put("version", Objects.requireNonNullElse(parts.group(3), "latest"));
        }
        return json;
    }

    private SchemaType typeOf(String text) {
        String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
        SchemaType found = BY_EXTENSION.get(name.substring(name.lastIndexOf('.') + 1));
        if (found == null) {
            throw new CommandFailure("The type of " + file + " is unknown. Add --type avro, protobuf or json.");
        }
        return found == SchemaType.JSON && isOnlyAvro(text) ? SchemaType.AVRO : found;
    }

    /** Avro schemas are often in .json files too. No JSON Schema is a list or a string, or has one of these types. */
    private static boolean isOnlyAvro(String text) {
        try {
            JsonNode schema = JsonText.read(text);
            return schema.isArray()
                    || schema.isTextual()
                    || Set.of("record", "enum", "fixed", "map")
                            .contains(schema.path("type").asText());
        } catch (SchemaException _) {
            return false; // The registry will say where it is wrong.
        }
    }

    private String read() {
        try (InputStream input = BOMInputStream.builder().setPath(file).get()) {
            byte[] bytes = input.readNBytes(SchemaLimits.MAX_SCHEMA_BYTES + 1);
            if (bytes.length > SchemaLimits.MAX_SCHEMA_BYTES) {
                throw new CommandFailure(file + " is too large: the maximum size of a schema is "
                        + SchemaLimits.MAX_SCHEMA_BYTES + " bytes.");
            }
            return StrictUtf8Codec.decode(bytes)
                    .orElseThrow(() -> new CommandFailure(file + " is not valid UTF-8. Save it as UTF-8."));
        } catch (NoSuchFileException _) {
            throw new CommandFailure("There is no file " + file + ".");
        } catch (IOException e) {
            throw new CommandFailure(file + " cannot be read: " + e.getMessage());
        }
    }
}
