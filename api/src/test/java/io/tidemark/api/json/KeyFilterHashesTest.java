package io.tidemark.api.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.common.Bytes;
import io.tidemark.range.RecordFilter;
import io.tidemark.record.KeyHashes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.record.RecordEncoder;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.SeededTestRunner;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The key index hides each record that shares no hash with a read. So each match must share one. */
class KeyFilterHashesTest {
    private static final int TEXTS = 60;
    private static final List<String> PIECES =
            List.of("a", "7", "dGVh", "\"", "\"", "\\", "\\n", "\\u0022", "/", "\n", "\0", " ", "ü", "😀", "base64:");

    private final SchemaRegistry registry =
            new SchemaRegistry(new TestEnvironment(1).process().registryStore());
    private final RegisteredSchema avro = register(SchemaType.AVRO, "\"string\"");
    private final RegisteredSchema json = register(SchemaType.JSON, "{}");
    private final RegisteredSchema protobuf =
            register(SchemaType.PROTOBUF, "syntax = \"proto3\"; message Key { string id = 1; }");

    @Test
    void eachMatchSharesAHashWithItsRead() throws InterruptedException {
        SeededTestRunner.forEach(1, 30, seed -> {
            Random random = new Random(seed);
            Map<String, Integer> matches = new TreeMap<>();
            for (int i = 0; i < TEXTS; i++) {
                String text = i % 3 == 0 ? "base64:" + base64(Bytes.utf8(text(random))) : text(random);
                spellings(text, random)
                        .forEach((kind, record) -> reads(text, record).forEach((read, filter) -> {
                            if (filter.matches(record)) {
                                matches.merge(kind + " by " + read, 1, Integer::sum);
                                assertThat(new KeyHashes().of(record))
                                        .as(
                                                "%s key %s, read by %s",
                                                kind, base64(record.key().orElseThrow()), filter.id())
                                        .containsAnyElementsOf(filter.keyHashes());
                            }
                        }));
            }
            for (String kind : spellings("", random).keySet()) {
                for (String read :
                        List.of("exact key", "base64", kind.matches("PROTOBUF.*|object") ? "object" : "text")) {
                    assertThat(matches).containsEntry(kind + " by " + read, TEXTS);
                }
            }
        });
    }

    private Map<String, RecordFilter> reads(String text, StoredRecord record) {
        Bytes key = record.key().orElseThrow();
        return Map.of(
                "text", byKey(text),
                "quoted text", byKey('"' + text + '"'),
                "JSON", byKey(TextNode.valueOf(text).toString()),
                "object", byKey(object(base64(Bytes.utf8(text)))),
                "stored text", byKey(key.utf8()),
                "stored text without quotes", byKey(key.utf8().replaceAll("^\"|\"$", "")),
                "base64", byKey("base64:" + base64(key)),
                "exact key",
                        ExactKeyFilter.of(QueryParameters.ofFields(Map.of("exact_key", base64(key))))
                                .orElseThrow());
    }

    private Map<String, StoredRecord> spellings(String text, Random random) {
        String id = base64(Bytes.utf8(text));
        Map<String, StoredRecord> all = new TreeMap<>();
        all.put("plain", record(Bytes.utf8(text)));
        all.put("quoted", record(Bytes.utf8('"' + text + '"')));
        all.put("escaped", record(Bytes.utf8('"' + escaped(text, random) + '"')));
        all.put("object", record(Bytes.utf8(object(escaped(id, random)))));
        putTagged(all, avro, encode(avro, TextNode.valueOf(text).toString()));
        putTagged(all, protobuf, encode(protobuf, object(id)));
        putTagged(
                all,
                json,
                Bytes.concat(
                        List.of(encode(json, "1").slice(0, 5), Bytes.utf8(" \"" + escaped(text, random) + "\"\n"))));
        return all;
    }

    private static void putTagged(Map<String, StoredRecord> all, RegisteredSchema schema, Bytes key) {
        // Protobuf's tag ends with the index of the message.
        int tagBytes = schema.type() == SchemaType.PROTOBUF ? 6 : 5;
        all.put(schema.type() + " with a prefix", record(key));
        all.put(
                schema.type() + " with a header",
                record(
                        key.part(tagBytes, key.size()),
                        new RecordHeader("__key_schema_id", Optional.of(key.slice(0, tagBytes)))));
    }

    private static String text(Random random) {
        return random.ints(random.nextInt(6), 0, PIECES.size())
                .mapToObj(PIECES::get)
                .collect(Collectors.joining());
    }

    /** Spells each character in one of the ways that JSON allows. */
    private static String escaped(String text, Random random) {
        StringBuilder out = new StringBuilder();
        text.codePoints().mapToObj(Character::toString).forEach(character -> {
            if (random.nextInt(3) == 0) {
                character
                        .chars()
                        .forEach(code -> out.append((random.nextBoolean() ? "\\u%04x" : "\\u%04X").formatted(code)));
            } else {
                String quoted = TextNode.valueOf(character).toString().replace("/", random.nextBoolean() ? "/" : "\\/");
                out.append(quoted, 1, quoted.length() - 1);
            }
        });
        return out.toString();
    }

    private static String object(String id) {
        return "{\"id\":\"" + id + "\"}";
    }

    private static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static StoredRecord record(Bytes key, RecordHeader... headers) {
        return new StoredRecord(0, 0, Optional.of(key), Optional.empty(), List.of(headers));
    }

    private RecordFilter byKey(String typed) {
        return KeyFilter.of(QueryParameters.ofFields(Map.of("key", typed)), registry.lookup())
                .orElseThrow();
    }

    private Bytes encode(RegisteredSchema schema, String value) {
        return new RecordEncoder(schema, registry.lookup()).encode(Bytes.utf8(value));
    }

    private RegisteredSchema register(SchemaType type, String schema) {
        int id = registry.registrar()
                .register(type.name(), new SchemaDefinition(type, schema, List.of()))
                .id();
        return registry.lookup().byId(id).orElseThrow();
    }
}
