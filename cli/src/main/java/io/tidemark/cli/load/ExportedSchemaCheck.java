package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.RegistryClient;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.record.ClientDecoder;
import io.tidemark.schemas.record.RecordPart;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the exported keys and values that a read in the target would not show as the export does. Their bytes name a
 * schema by its id, and another registry can have another schema under it. Thread-safe.
 */
final class ExportedSchemaCheck {
    /** Further warnings would say nothing new, so the check ends. */
    private static final int MAX_WARNINGS = 10;

    private static final int MAX_CACHED_SCHEMAS = 100;

    private static final ObjectReader JSON =
            new JsonMapper().reader().with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    /** A tool such as jq may have written 12.50 as 12.5. */
    private static final Comparator<JsonNode> BY_VALUE =
            (a, b) -> a.isNumber() && b.isNumber() ? a.decimalValue().compareTo(b.decimalValue()) : a.equals(b) ? 0 : 1;

    private final Supplier<RegistryClient> connect;
    private final Map<String, ClientDecoder> decoders = new HashMap<>();
    private final Set<String> reported = new HashSet<>();
    private Optional<RegistryClient> registry = Optional.empty();
    private boolean isUnreadable;

    /** @param connect is called only if an export has a schema */
    ExportedSchemaCheck(Supplier<RegistryClient> connect) {
        this.connect = connect;
    }

    /**
     * Returns a warning, at most one for each schema and part.
     *
     * @param exported the JSON of the part in the export; empty if the source could not decode it
     */
    synchronized Optional<String> check(RecordPart part, NewRecord record, Optional<Bytes> exported) {
        Optional<String> path = ClientDecoder.schemaPath(part, record)
                .filter(own -> !isUnreadable && reported.size() < MAX_WARNINGS && !reported.contains(part + own));
        if (path.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> problem;
        try {
            problem = problem(path.get(), decoder -> decoder.decode(part, record), exported);
        } catch (CommandFailure | SchemaException e) {
            isUnreadable = e instanceof CommandFailure;
            problem = Optional.of("but whether it means the same here is unknown: " + e.getMessage());
        }
        problem.ifPresent(any -> reported.add(part + path.get()));
        boolean isKey = part == RecordPart.KEY;
        return problem.map(text -> "the " + (isKey ? "key" : "value") + " names the schema "
                + path.get().substring(path.get().lastIndexOf('/') + 1) + ", " + text
                + " Such records keep their bytes. To encode them anew, register their newest schema under a new subject, and load into a new topic with "
                + FileSchemas.optionOf(part) + ".");
    }

    private Optional<String> problem(
            String path, Function<ClientDecoder, Optional<Bytes>> decode, Optional<Bytes> exported) {
        Optional<ClientDecoder> decoder =
                Optional.ofNullable(decoders.get(path)).or(() -> download(path));
        if (decoder.isEmpty()) {
            return Optional.of("which this registry does not have.");
        }
        return exported.filter(json -> decoder.flatMap(decode)
                        .filter(here -> isSame(here, json))
                        .isEmpty())
                .map(any -> "which is another schema here: a read will not show what the export has.");
    }

    private Optional<ClientDecoder> download(String path) {
        RegistryClient client = registry.orElseGet(connect);
        registry = Optional.of(client);
        if (decoders.size() == MAX_CACHED_SCHEMAS) {
            decoders.clear();
        }
        Optional<ClientDecoder> decoder =
                client.find(path).map(schema -> new ClientDecoder(LoadSchemas.parse(client, schema)));
        decoder.ifPresent(found -> decoders.put(path, found));
        return decoder;
    }

    private static boolean isSame(Bytes one, Bytes other) {
        try {
            return one.equals(other) || JSON.readTree(one.utf8()).equals(BY_VALUE, JSON.readTree(other.utf8()));
        } catch (IOException e) {
            return false;
        }
    }
}
