package io.tidemark.schemas.json;

import static io.tidemark.schemas.SchemaAssertions.assertRefused;
import static io.tidemark.schemas.SchemaAssertions.json;
import static io.tidemark.schemas.SchemaAssertions.reference;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.schemas.format.SchemaError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonSchemaDocumentTest {
    @Test
    void normalFormIgnoresSpacesKeyOrderAndTheSpellingOfNumbers() {
        assertThat(parse("{'minimum': 10.0, 'enum':[2,1]}").normalForm())
                .isEqualTo(parse("{'enum':[2,1],'minimum':1e1}").normalForm())
                .isNotEqualTo(parse("{'enum':[1,2],'minimum':10}").normalForm());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'$ref':'#/$defs/a','$defs':{'a':{'title':'it'}}}",
                "{'$ref':'#/definitions/a~1b%20c','definitions':{'a/b c':{'title':'it'}}}",
                "{'$ref':'#/components/schemas/a','components':{'schemas':{'a':{'title':'it'}}}}",
                "{'$ref':'#name','$defs':{'a':{'$anchor':'name','title':'it'}}}",
                "{'$ref':'#name','definitions':{'a':{'$id':'#name','title':'it'}}}",
                "{'$id':'https://shop.example/a/root','$ref':'b','$defs':{'a':{'$id':'https://shop.example/a/b','title':'it'}}}",
                "{'$id':'urn:shop:root','$ref':'urn:shop:root#/$defs/a','$defs':{'a':{'title':'it'}}}",
                "{'$ref':'money.json#/$defs/a'}",
                "{'$ref':'./money.json#/$defs/a'}",
                "{'$id':'https://shop.example/root','$ref':'money.json#/$defs/a'}",
                "{'$ref':'https://bank.example/money#/$defs/a'}"
            })
    void refLeadsIntoTheSchemaOrAReference(String text) {
        JsonSchemaDocument money = parse("{'$id':'https://bank.example/money','$defs':{'a':{'title':'it'}}}");

        JsonSchemaDocument schema = JsonSchemaDocument.parse(json(text), reference("money.json", money));

        assertThat(schema.target(schema.root()).path("title").asText()).isEqualTo("it");
    }

    @ParameterizedTest
    @CsvSource({"draft-07, outer", "2019-09, inner"})
    void idBesideRefChangesTheBaseOnlyAfterDraft7(String draft, String title) {
        JsonSchemaDocument schema = parse("{'$schema':'" + draft + "','$id':'https://shop.example/a/',"
                + "'not':{'$id':'https://shop.example/b/','$ref':'t'},'definitions':{"
                + "'a':{'$id':'t','title':'outer'},'b':{'$id':'https://shop.example/b/t','title':'inner'}}}");

        assertThat(schema.target(schema.root().path("not")).path("title").asText())
                .isEqualTo(title);
    }

    @Test
    void noAddressAndNoFileIsOpened(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.json"), "{}");
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            String url = "http://127.0.0.1:" + server.socket().getLocalPort() + "/a.json";
            for (String address : List.of(url, file.toUri().toString(), "classpath:draft-07/schema")) {
                for (String text : List.of(
                        "{'$ref':'%s'}",
                        "{'not':{'$dynamicRef':'%s'}}",
                        "{'$id':'%s','$ref':'b.json'}",
                        "{'$ref':'#/x','x':{'$ref':'%s'}}")) {
                    assertRefused(SchemaError.BAD_SCHEMA, () -> parse(text.formatted(address)))
                            .contains("does not fetch URLs");
                }
                assertThat(parse("{'$schema':'" + address + "'}").text()).contains(address);
            }

            server.configureBlocking(false);
            assertThat(server.accept()).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        [] | / must be a schema
        {'properties':{'a':{'type':'strng'}}} | /properties/a/type must be one or more of
        {'properties':{'a':'string'}} | /properties/a must be a schema
        {'anyOf':{}} | /anyOf must be a list
        {'maxLength':'5'} | /maxLength must be a number
        {'items':{'$ref':'#/$defs/a'}} | at /items/$ref: "#/$defs/a" cannot be resolved
        {} {} | not JSON
        """)
    void invalidSchemaIsRefusedWithPathAndCause(String text, String cause) {
        assertRefused(SchemaError.BAD_SCHEMA, () -> parse(text)).contains(cause);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true",
                "{'properties':{'a':{'required':true},'$ref':{},'type':{},'id':{}}}",
                "{'pattern':'(?=a)','x-owner':{'type':5}}",
                "{'const':{'$ref':'not a reference'}}"
            })
    void sloppyOrUnusualSchemaIsAccepted(String text) {
        assertThat(parse(text).text()).isEqualTo(json(text));
    }

    private static JsonSchemaDocument parse(String text) {
        return JsonSchemaDocument.parse(json(text), List.of());
    }
}
