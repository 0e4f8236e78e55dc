package io.tidemark.schemas.protobuf;

import static io.tidemark.schemas.SchemaAssertions.assertConflict;
import static io.tidemark.schemas.SchemaAssertions.assertRefused;
import static io.tidemark.schemas.SchemaAssertions.reference;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.schemas.format.SchemaError;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProtobufSchemaTest {
    /** The library's jar has each of these files twice: as text, and as the descriptor that protoc has made of it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "any",
                "api",
                "duration",
                "empty",
                "field_mask",
                "source_context",
                "struct",
                "timestamp",
                "type",
                "wrappers"
            })
    void textAndGeneratedCodeOfALibraryFileAreTheSameSchema(String name) throws IOException {
        String path = "google/protobuf/" + name + ".proto";
        ProtobufSchema generated = ProtoParserPropertyTest.parse(
                BuiltInImports.find(path).orElseThrow().toProto());

        assertThat(parse(resource(path)).file().toProto())
                .isEqualTo(generated.file().toProto());
    }

    @ParameterizedTest
    @ValueSource(strings = {"descriptor", "java_features"})
    void largeLibraryFileWithManyOptionsIsPrintedAndParsedAgain(String name) throws IOException {
        assertThat(ProtoParserPropertyTest.check(resource("google/protobuf/" + name + ".proto")))
                .isTrue();
    }

    @Test
    void featuresOfGoAndCppNeedNoReference() {
        ProtobufSchema schema = parse("""
                edition = "2023";
                import "google/protobuf/go_features.proto"; import "google/protobuf/cpp_features.proto";
                option features.(pb.go).api_level = API_OPAQUE;
                message M { string a = 1 [features.(pb.cpp).string_type = VIEW]; }""");

        assertThat(parse(schema.serialized()).text()).contains("API_OPAQUE", "VIEW");
    }

    @Test
    void commentEndsWithItsLineInAFileWithCarriageReturns() {
        assertThat(proto3("// orders\rmessage M {}\r").file().getMessageTypes()).hasSize(1);
    }

    @Test
    void eachBuiltInFileCanBeImported() {
        String imports = BuiltInImports.names().stream()
                .filter(name -> !name.startsWith("confluent/types/"))
                .map(name -> "import '" + name + "';")
                .collect(joining());

        ProtobufSchema schema = proto3(imports + """
                message M { google.type.Money a = 1 [(confluent.field_meta) = { params: [{ key: "scale", value: "2" }] }];
                  confluent.type.Decimal b = 2; google.protobuf.Timestamp c = 3; google.type.DayOfWeek d = 4; }""");

        assertThat(schema.file()
                        .getMessageTypes()
                        .get(0)
                        .getFields()
                        .get(0)
                        .getOptions()
                        .getUninterpretedOptionList())
                .isEmpty();
        assertThat(schema.isBuiltIn("google/type/money.proto")).isTrue();
    }

    @Test
    void descriptorIsAnsweredAsTextAndTextAsDescriptor() {
        ProtobufSchema written = proto3(
                "package shop; // orders\n message Order { optional string id = 1; map<string, Line> lines = 2; message Line {} }");

        ProtobufSchema generated = parse(written.serialized());

        assertThat(written.text()).contains("// orders");
        assertThat(generated.normalForm()).isEqualTo(written.normalForm());
        assertThat(generated.text()).isEqualTo("""
                syntax = "proto3";
                package shop;

                message Order {
                  optional string id = 1;
                  message Line {
                  }
                  map<string, .shop.Order.Line> lines = 2;
                }
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        package p; message A { optional A a = 0x1; } | syntax = "proto2"; package p; message A { optional .p.A a = 1 [json_name = 'a']; };
        message A { optional double a = 1 [default = 1e3]; } | message A { optional double a = 1 [default = 1000.0]; }
        option java_package = 'a' 'b'; option go_package = 'c'; | option go_package = "\\x63"; option java_package = "ab";
        import 'confluent/meta.proto'; option (confluent.file_meta).tags = 't'; option (confluent.file_meta).doc = 'd'; | import 'confluent/meta.proto'; option (.confluent.file_meta) = { doc: 'd' tags: ['t'] };
        syntax = 'proto3'; message A { map<int32, bool> a_b = 1; } | syntax = 'proto3'; message A { repeated ABEntry a_b = 1; message ABEntry { option map_entry = true; int32 key = 1; bool value = 2; } }
        """)
    void spellingsOfASchemaHaveOneNormalForm(String one, String other) {
        assertThat(parse(one).normalForm()).isEqualTo(parse(other).normalForm());
    }

    @Test
    void orderOfMessagesMakesAnotherSchema() {
        assertThat(proto3("message A {} message B {}").normalForm())
                .isNotEqualTo(proto3("message B {} message A {}").normalForm());
    }

    @Test
    void undeclaredOptionsAreKept() {
        ProtobufSchema schema = proto3(
                "option php_generic_services = true; message A { string a = 1 [(validate.rules).string = { min_len: 1 }, (x) = -1.5]; }");

        assertThat(parse(schema.serialized()).text())
                .contains("php_generic_services = true", "[(validate.rules).string = { min_len : 1 }, (x) = -1.5]");
    }

    @Test
    void featuresOfAnEditionApply() {
        ProtobufSchema schema = parse(
                "edition = '2023'; option features.field_presence = IMPLICIT; message A { int32 a = 1; int32 b = 2 [features.field_presence = EXPLICIT]; }");

        assertThat(schema.file().getMessageTypes().get(0).getFields())
                .map(FieldDescriptor::hasPresence)
                .containsExactly(false, true);
    }

    @Test
    void referenceIsImportedByItsName() {
        ProtobufSchema schema = ProtobufSchema.parse(
                "syntax = 'proto3'; import 'shop/money.proto'; message A { shop.Money a = 1; }",
                reference("shop/money.proto", proto3("package shop; message Money {}")));

        assertThat(schema.file().getDependencies()).map(FileDescriptor::getName).containsExactly("shop/money.proto");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        message A { optional int32 a = 1 } | line 1, column 34: expected ";", but found "}"
        message A { int32 a = 1; } | because the syntax is proto2
        syntax = 'proto3'; message A { required int32 a = 1; } | the label required is not allowed
        message A { optional B a = 1; } | at A.a: "B" is not defined
        message A { optional int32 a = 1; optional int32 b = 1; } | has already been used
        message A { optional group G = 1 {} } | groups are not supported
        edition = '2023'; message A { A a = 1 [features.message_encoding = DELIMITED]; } | groups are not supported
        message A { map<double, A> a = 1; } | a map key
        import '/etc/hostname'; | has no reference with that name
        option java_package = 5; | the option java_package cannot have the value 5
        message A { /* | unterminated comment
        syntax = 'proto4'; | the syntax must be
        // nothing | it is empty
        hello | nor a descriptor in base64
        """)
    void invalidSchemaIsRefusedWithPositionAndCause(String text, String cause) {
        assertRefused(SchemaError.BAD_SCHEMA, () -> parse(text)).contains(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        message A { optional int64 b = 1; optional bytes c = 3; } message B {} | message A { optional int32 a = 1; optional bool x = 2; } | ok
        package b; | package a; | the reader has the package "b"
        message A {} | message A { message B {} } | at /A.B: the reader is missing the writer's message
        message A {} | message A { map<int32, int32> a = 1; } | ok
        message A { map<int32, string> a = 1; } | message A { map<int32, int32> a = 1; } | at /A.AEntry/value:
        message A { optional string a = 1; } | message A { optional int32 a = 1; } | at /A/a: the reader has string, and the writer has int32
        message A { optional sint32 a = 1; } | message A { optional int32 a = 1; } | the reader has sint32
        message A { repeated int32 a = 1; } | message A { optional int32 a = 1; } | only the reader has a repeated numeric field
        message A { repeated string a = 1; } | message A { optional string a = 1; } | ok
        message A { required int32 a = 1; } | message A {} | the reader requires the field
        message A {} | message A { required int32 a = 1; } | is missing the writer's required field
        message A { oneof o { int32 a = 1; } } | message A { oneof o { int32 a = 1; int32 b = 2; } } | is missing this member
        message A { oneof o { int32 a = 1; int32 b = 2; } } | message A { optional int32 a = 1; } | ok
        message A { oneof o { int32 a = 1; int32 b = 2; } } | message A { optional int32 a = 1; optional int32 b = 2; } | at /A/o: the reader's oneof contains several fields
        syntax = 'proto3'; message A {} | syntax = 'proto3'; message A { optional int32 a = 1; } | ok
        message A { optional B a = 1; } message B { optional bool b = 1; } | message A { optional A a = 1; } | at /B/b: the reader has bool
        """)
    void fieldsAreComparedByNumber(String reader, String writer, String expected) {
        assertConflict(parse(reader), parse(writer), RegistrySettings.Policy.STRICT, expected);
    }

    private static String resource(String path) throws IOException {
        try (InputStream file = requireNonNull(ByteString.class.getResourceAsStream("/" + path), path)) {
            return new String(file.readAllBytes(), UTF_8);
        }
    }

    private static ProtobufSchema proto3(String text) {
        return parse("syntax = 'proto3'; " + text);
    }

    private static ProtobufSchema parse(String text) {
        return ProtobufSchema.parse(text, List.of());
    }
}
