package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.RegistryClient;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.record.ClientDecoder;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.wire.RegisteredSchemaData;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the exported keys and values that a read in the target would not show as the export does. Their bytes name a
 * schema by its id, and another registry can have another schema under it. Thread-safe.
 */
final class ExportedSchemaCheck {
    private static final int MAX_CACHED_SCHEMAS = 100;

    private static final ObjectReader JSON =
            new JsonMapper().reader().with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    /** A tool such as jq may have written 12.50 as 12.5. */
    private static final Comparator<JsonNode> BY_VALUE =
            (a, b) -> a.isNumber() && b.isNumber() ? a.decimalValue().compareTo(b.decimalValue()) : a.equals(b) ? 0 : 1;

    private final Supplier<RegistryClient> connect;
    private final Map<String, ClientDecoder> decoders = new HashMap<>();
    private Optional<RegistryClient> registry = Optional.empty();

    /** @param connect is called only if an export has a schema */
    ExportedSchemaCheck(Supplier<RegistryClient> connect) {
        this.connect = connect;
    }

    /** Throws unless the registry decodes the part to the JSON that the export has for it. */
    synchronized void require(RecordPart part, InputRecord input, Bytes exported) {
        Optional<String> path = ClientDecoder.schemaPath(part, input.record());
        Optional<String> problem =
                path.flatMap(own -> problem(own, decoder -> decoder.decode(part, input.record()), exported));
        if (problem.isPresent()) {
            throw new CommandFailure("line " + input.line() + ": the " + (part == RecordPart.KEY ? "key" : "value")
                    + " refers to schema " + path.orElseThrow().replaceAll(".*/", "") + ", " + problem.get()
                    + " Import the schemas with their IDs, or register the newest one under a new subject"
                    + " and pass that subject to " + FileSchemas.optionOf(part)
                    + ". To load the records unchanged anyway, pass --again.");
        }
    }

    private Optional<String> problem(String path, Function<ClientDecoder, Optional<Bytes>> decode, Bytes exported) {
        try {
            Optional<ClientDecoder> decoder = decoder(path);
            if (decoder.isEmpty()) {
                return Optional.of("which this registry does not have.");
            }
            return decoder.flatMap(decode)
                            .filter(here -> isSame(here, exported))
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of("which is a different schema in this registry, so the record would be decoded"
                            + " differently than in the export.");
        } catch (ApiRefusal | SchemaException e) {
            return Optional.of("which could not be compared with the schema in this registry: " + e.getMessage());
        }
    }

    /** Returns the JSON of a part that has a schema of the registry. */
    synchronized Optional<Bytes> decode(RecordPart part, NewRecord record) {
        return ClientDecoder.schemaPath(part, record).flatMap(this::decoder).flatMap(own -> own.decode(part, record));
    }

    private Optional<ClientDecoder> decoder(String path) {
        if (decoders.containsKey(path)) {
            return Optional.of(decoders.get(path));
        }
        RegistryClient client = registry.orElseGet(connect);
        registry = Optional.of(client);
        if (decoders.size() == MAX_CACHED_SCHEMAS) {
            decoders.clear();
        }
        Optional<ClientDecoder> decoder = client.find(path, RegisteredSchemaData.class)
                .map(schema -> new ClientDecoder(LoadSchemas.parse(client, schema)));
        decoder.ifPresent(found -> decoders.put(path, found));
        return decoder;
    }

    private static boolean isSame(Bytes one, Bytes other) {
        try {
            return one.equals(other) || JSON.readTree(one.utf8()).equals(BY_VALUE, JSON.readTree(other.utf8()));
        } catch (IOException _) {
            return false;
        }
    }
}
