package io.tidemark.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.registry.subject.RegistrySettings.Policy;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.json.JsonSchemaDocument;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import java.util.List;

/** Parses a schema, whose type the first byte names. The text that the registry would answer must be the same schema. */
public final class FuzzedSchemaText implements FuzzedParser {
    @Override
    public List<byte[]> examples() {
        return FuzzedParser.utf8(
                """
                Psyntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
                option java_package = "a.b"; // a comment
                message Order {
                  int64 id = 1 [json_name = "ID", deprecated = true];
                  map<string, Line> lines = 2;
                  oneof paid { google.protobuf.Timestamp at = 3; State state = 4; }
                  reserved 5 to 9, 20; reserved "old";
                  message Line { optional sint32 count = 1; repeated bytes tags = 2; }
                }
                enum State { NEW = 0; DONE = -1; }
                service Shop { rpc Get (Order) returns (stream Order); }
                """,
                """
                Psyntax = 'proto2'; import "google/protobuf/descriptor.proto";
                extend google.protobuf.FieldOptions { optional A note = 50000; }
                message A { required double x = 1 [default = -1e3, (note) = { x: 1 s: "\\x41" }];
                  optional string s = 2 [default = "a\\n"]; extensions 100 to max; }
                """,
                "Pedition = \"2023\"; option features.field_presence = IMPLICIT; message A { int32 a = 0x1; }",
                """
                A{"type":"record","name":"a.Order","fields":[{"name":"next","type":["null","Order"],"default":null},
                {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
                {"name":"m","type":{"type":"map","values":{"type":"enum","name":"E","symbols":["X"]}}}]}
                """,
                """
                J{"type":"object","required":["a"],"additionalProperties":false,"$defs":{"n":{"minimum":1.5}},
                "properties":{"a":{"$ref":"#/$defs/n"},"b":{"oneOf":[{"enum":[1,"x"]},{"items":{"$ref":"#"}}]}}}
                """);
    }

    @Override
    public boolean parse(byte[] input) {
        if (input.length == 0) {
            return false;
        }
        ParsedSchema schema;
        try {
            schema = parse(input[0], new String(input, 1, input.length - 1, UTF_8));
            schema.conflictsReading(schema, Policy.STRICT);
        } catch (SchemaException refused) {
            return false;
        }
        ParsedSchema stored =
                schema instanceof ProtobufSchema ? ProtobufSchema.ofDescriptor(schema.descriptor(), List.of()) : schema;
        assertThat(parse(input[0], stored.text()).normalForm())
                .as("%s", stored.text())
                .isEqualTo(schema.normalForm());
        return true;
    }

    private static ParsedSchema parse(byte type, String text) {
        return switch (type) {
            case 'A' -> AvroSchema.parse(text, List.of());
            case 'J' -> JsonSchemaDocument.parse(text, List.of());
            default -> ProtobufSchema.parse(text, List.of());
        };
    }
}
