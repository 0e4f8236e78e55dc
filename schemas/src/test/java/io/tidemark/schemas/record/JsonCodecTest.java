package io.tidemark.schemas.record;

import static io.tidemark.schemas.SchemaAssertions.reference;
import static io.tidemark.schemas.record.TestCodec.assertMisfit;
import static io.tidemark.schemas.record.TestCodec.jsonSchema;
import static io.tidemark.schemas.record.TestCodec.quoted;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.ReferencedSchema;
import io.tidemark.schemas.json.JsonSchemaDocument;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonCodecTest {
    private static final String NEWEST = "'$schema':'https://json-schema.org/draft/2020-12/schema',";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'properties':{'a':{'items':{'type':'integer'}}}} | {'a':[1]} | {'a':[1,'x']} | $.a[1]: string found, integer expected",
                "{'uniqueItems':true} | {'a':1,'b':1} | [1,1] | $: must have only unique items",
                "{'properties':{'#a':true},'patternProperties':{'b':true},'additionalProperties':false} | {'#a':1,'#b':1} | {'#text':1} | $: property",
                "{'additionalProperties':{'type':'string'}} | {'#text':'a'} | {'#text':1} | $.#text: integer found",
                "{'minimum':0,'exclusiveMinimum':true} | 1 | 0 | $: must have",
                "{'items':{'prefixItems':[{'type':'null'}],'items':false}} | [[null]] | [[1]] | $[0][0]: integer found",
                "{'items':[{'dependentRequired':{'a':['b']}}]} | [{}] | [{'a':1}] | $[0]: has a missing property",
                "{'required':['a']} | {'a':null} | {} | $: required property",
                "{'additionalProperties':false} | {} | {'typo':1} | $: property",
                "{'maximum':0.3,'multipleOf':0.1} | 0.3 | 0.30000000000000000001 | $: must have a maximum value of 0.3",
                "{'oneOf':[{'type':'null'},{'enum':['a']}]} | 'a' | 'b' | $: ",
                "{'if':{'type':'string'},'then':{'minLength':2},'else':false} | 'ab' | 'a' | $: must be at least 2",
                "{'pattern':'^[\\\\u00e0-\\\\u00ff]+\\\\d'} | 'ä1x' | 'a1' | $: does not match the regex pattern",
                "{'type':'string','format':'email'} | 'no address' | 1 | $: integer found",
                "{'properties':{'n':{'$ref':'#'}},'type':'object'} | {'n':{'n':{}}} | {'n':{'n':1}} | $.n.n: integer found",
                "{'$ref':'#/definitions/a','type':'null','definitions':{'a':{'type':'integer'}}} | 1 | null | $: null found",
                "{'$schema':'http://json-schema.org/draft-04/schema#','maximum':1,'exclusiveMaximum':true} | 0 | 1 | $: must have",
                "{'$schema':'http://json-schema.org/draft-04/schema#','properties':{'a':true,'b':false}} | {'a':1} | {'b':1} | $.b: ",
                "{" + NEWEST
                        + "'if':{'const':1},'then':{'$ref':'#'},'unevaluatedItems':false} | [] | 1 | $: the validation goes through more than",
                "{" + NEWEST + "'prefixItems':[{'type':'null'}],'items':false} | [null] | [null,1] | $: index",
                "{" + NEWEST
                        + "'allOf':[{'$ref':'#/$defs/a'}],'unevaluatedProperties':false,'$defs':{'a':{'$ref':'#/$defs/b'},'b':{'properties':{'x':true}}}} | {'x':1} | {'x':1,'y':1} | $: property",
            })
    void validValuePassesAndInvalidOneNamesItsPath(String schema, String valid, String invalid, String message) {
        TestCodec codec = jsonSchema(schema);

        assertThat(codec.decode(codec.encode(valid))).isEqualTo(quoted(valid));
        codec.check(quoted(valid).getBytes(UTF_8));
        assertMisfit(() -> codec.encode(invalid), message);
        assertMisfit(() -> codec.check(quoted(invalid).getBytes(UTF_8)), message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'pattern':'^(?=a)'} | RE2 does not support lookahead",
                "{'patternProperties':{'(a{100}){11}':true}} | the product of its nested"
                        + " repetition counts exceeds 1000",
                "{'pattern':'^.{1,2048}$'} | repetition counts above 1000",
                "{" + NEWEST + "'items':[true]} | its items has a value that its draft does not allow",
                "{'enum':[1e999999999]} | the exponent of a number is too large",
                "{" + NEWEST + "'$dynamicAnchor':'a','items':{'$dynamicRef':'#a'}} | it has $dynamicRef",
            })
    void schemaThatCannotValidateSaysWhyAndStillDecodes(String schema, String reason) {
        TestCodec codec = jsonSchema(schema);

        assertThatThrownBy(() -> codec.encode("'a'"))
                .hasMessageContainingAll("the schema cannot be used for validation", reason);
        assertThat(codec.decode("[1]".getBytes(UTF_8))).isEqualTo("[1]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        draft-07/schema# | draft-04/schema# | {'minimum':0,'exclusiveMinimum':true} | 1 | 0
        draft-04/schema# | draft-07/schema# | {'const':1} | 1 | 0
        draft-07/schema# | draft/2020-12/schema | {'prefixItems':[true],'items':false} | [1] | [1,2]
        draft/2020-12/schema | draft-07/schema# | {'items':[{'type':'null'}]} | [null,1] | [1]
        """)
    void referenceIsValidatedByItsOwnDraft(String outer, String inner, String part, String valid, String invalid) {
        String start = "{'$schema':'https://json-schema.org/";
        JsonSchemaDocument shared =
                JsonSchemaDocument.parse(quoted(start + inner + "','definitions':{'a':" + part + "}}"), List.of());
        TestCodec codec = TestCodec.of(JsonSchemaDocument.parse(
                quoted(start + outer + "','$ref':'shared.json#/definitions/a'}"), reference("shared.json", shared)));

        assertThat(codec.decode(codec.encode(valid))).isEqualTo(valid);
        assertMisfit(() -> codec.encode(invalid), "$");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ^[a-z\\s]+$ | a\u00a0b | a1
        ^a\\s\\S$ | a\u3000b | a\u3000\u00a0
        ^[_-\\s]+$ | _ - | a
        ^[\\s-z]+$ | z - | a
        ^[^]$ | ] | ab
        ^[[:alpha:]\\s]+$ | a b | a1
        ^\\p{Letter}\\P{Script=Greek}\\p{gc=Lu}$ | åaB | åαB
        ^\\u{1F600}$ | 😀 | u
        ^[\\uD800\\uDC00-\\uDBFF\\uDFFF]$ | 😀 | a
        ^\\\\s\\[\\s]$ | \\s[ ] | s
        (?i)^a\\sb$ | A B | ab
        """)
    void patternIsReadAsInJavaScript(String pattern, String valid, String invalid) {
        assertThat(JsonPattern.compile(pattern).isFoundIn(valid)).isTrue();
        assertThat(JsonPattern.compile(pattern).isFoundIn(invalid)).isFalse();
    }

    @Test
    void decodingKeepsAllDigitsAndGivesOneLine() {
        assertThat(jsonSchema("{}").decode("[\n 12345678901234567890.10, -0.0 ]\n".getBytes(UTF_8)))
                .isEqualTo("[12345678901234567890.10,-0.0]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "1 2", "nul", "\0\0\0001", "\"\u00ff\""})
    void bytesThatAreNotOneJsonValueAreAMisfit(String text) {
        assertMisfit(() -> jsonSchema("{}").decode(text.getBytes(ISO_8859_1)), "$: the ");
    }

    @Test
    void validationOpensNoAddressAndNoFile(@TempDir Path directory) throws IOException {
        AtomicInteger requests = new AtomicInteger();
        HttpServer own = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        own.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.close();
        });
        own.start();
        try {
            String url = "http://127.0.0.1:" + own.getAddress().getPort() + "/other.json";
            String file = Files.writeString(directory.resolve("other.json"), "false")
                    .toUri()
                    .toString();
            for (String address : List.of(url, file)) {
                String text = quoted("{'$schema':'%s','items':{'$schema':'%1$s','$ref':'%1$s'}}".formatted(address));
                SchemaContent content = new SchemaContent(
                        SchemaType.JSON,
                        quoted("{'type':'integer'}"),
                        Bytes.EMPTY,
                        Optional.empty(),
                        List.of(),
                        Bytes.EMPTY);
                TestCodec codec =
                        TestCodec.of(JsonSchemaDocument.parse(text, List.of(new ReferencedSchema(address, content))));

                assertThat(codec.decode(codec.encode("[1]"))).isEqualTo("[1]");
                assertMisfit(() -> codec.encode("[true]"), "$[0]: boolean found");
            }
        } finally {
            own.stop(0);
        }
        assertThat(requests).hasValue(0);
    }
}
