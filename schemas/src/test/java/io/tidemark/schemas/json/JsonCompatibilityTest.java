package io.tidemark.schemas.json;

import static io.tidemark.schemas.SchemaAssertions.assertConflict;
import static io.tidemark.schemas.SchemaAssertions.json;
import static io.tidemark.schemas.SchemaAssertions.pick;
import static io.tidemark.schemas.SchemaAssertions.reference;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.tidemark.Exhaustive;
import io.tidemark.registry.subject.RegistrySettings.Policy;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.SchemaPath;
import io.tidemark.store.SeededTestRunner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonCompatibilityTest {
    private static final List<JsonNode> VALUES = Stream.of(
                    "null",
                    "true",
                    "0",
                    "1",
                    "2",
                    "3",
                    "4",
                    "1.5",
                    "''",
                    "'a'",
                    "'ab'",
                    "'ba'",
                    "[]",
                    "[1]",
                    "[1,1]",
                    "['a']",
                    "[1,'a']",
                    "[[1]]",
                    "[{}]",
                    "{}",
                    "{'a':1}",
                    "{'a':3}",
                    "{'a':'a'}",
                    "{'a':null}",
                    "{'b':1}",
                    "{'b':'a'}",
                    "{'a':1,'b':2}",
                    "{'a':1,'b':'a'}",
                    "{'c':1}",
                    "{'c':'a'}",
                    "{'ab':1}",
                    "{'ab':'a'}",
                    "{'a':{}}",
                    "{'a':{'a':1}}",
                    "{'a':[1]}")
            .map(text -> JsonText.read(json(text)))
            .toList();

    private static final List<String> KEYWORDS = List.of(
            "'type':'integer'",
            "'type':'number'",
            "'type':'string'",
            "'type':'object'",
            "'type':'array'",
            "'type':['string','null']",
            "'enum':[1,'a']",
            "'const':1",
            "'minimum':1",
            "'minimum':2",
            "'exclusiveMinimum':1",
            "'maximum':2",
            "'exclusiveMaximum':2",
            "'multipleOf':2",
            "'multipleOf':4",
            "'minLength':1",
            "'maxLength':1",
            "'pattern':'^a'",
            "'minItems':1",
            "'uniqueItems':true",
            "'required':['a']",
            "'required':['a','b']",
            "'maxProperties':1",
            "'additionalProperties':false",
            "'additionalProperties':@",
            "'properties':{'a':@}",
            "'properties':{'a':@,'b':@}",
            "'properties':{'a':{'$ref':'#'}}",
            "'patternProperties':{'^a':@}",
            "'patternProperties':{'b{1}':@}",
            "'items':@",
            "'items':[@]",
            "'additionalItems':@",
            "'anyOf':[@,@]",
            "'oneOf':[@,@]",
            "'allOf':[@,@]",
            "'not':@");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'type':'number'} | {'type':'integer'} | ok
        {'properties':{'a':{},'b':{'type':'string'}},'unevaluatedProperties':false} | {'properties':{'a':{}},'unevaluatedProperties':false} | ok
        {'properties':{'a':{}},'unevaluatedProperties':false} | {'properties':{'a':{},'b':{}},'unevaluatedProperties':false} | the reader allows none
        {'allOf':[{'$ref':'#/$defs/a'}],'unevaluatedProperties':false,'$defs':{'a':{'properties':{'a':{},'b':{'type':'string'}}}}} | {'allOf':[{'$ref':'#/$defs/a'}],'unevaluatedProperties':false,'$defs':{'a':{'properties':{'a':{}}}}} | ok
        {'properties':{'a':{'$ref':'#'},'b':{'type':'string'}},'unevaluatedProperties':false} | {'properties':{'a':{'$ref':'#'}},'unevaluatedProperties':false} | ok
        {'properties':{'b':{'type':'string'}}} | {'anyOf':[{'properties':{'b':{}}},{}],'unevaluatedProperties':false} | at /b: the writer allows the type null
        {'properties':{'b':{'type':'string'}}} | {'$schema':'draft-07','unevaluatedProperties':false} | only the reader declares
        {'type':'integer'} | {'type':'number'} | the writer allows the type number
        {'type':['string','null'],'title':'new'} | {'type':'string'} | ok
        {'oneOf':[{'type':'null'},{'type':'string'}]} | {'type':['null','string'],'maxLength':5} | ok
        {'enum':['a','b']} | {'enum':['a']} | ok
        {'enum':['a']} | {'enum':['a','b']} | is missing the writer's value "b"
        {'const':1} | {'enum':[1.0,10]} | is missing the writer's value "10"
        {'maxLength':9} | {'maxLength':5} | ok
        {'maxLength':5} | {'maxLength':9} | maxLength is new or stricter
        {'maxLength':5} | {'type':'integer'} | ok
        {'minimum':0} | {'exclusiveMinimum':0} | ok
        {'minimum':0,'exclusiveMinimum':true} | {'minimum':0} | minimum is new or stricter
        {'multipleOf':0.1} | {'multipleOf':0.5} | ok
        {'items':{'type':'integer'}} | {'items':{'type':'string'}} | at /items: the writer allows the type string
        {'properties':{'a':{},'b':{'type':'string'}},'additionalProperties':false} | {'properties':{'a':{}},'additionalProperties':false} | ok
        {'properties':{'b':{'type':'string'}},'required':['b']} | {'additionalProperties':false} | at /b: the reader requires the property
        {'properties':{'b':{'type':'string','default':''}},'required':['b']} | {'additionalProperties':false} | ok
        {'additionalProperties':false} | {'properties':{'a':{}},'additionalProperties':false} | at /a: the writer allows a value here
        {} | {'properties':{'a':{'type':'string'}}} | ok
        {'properties':{'b':{'type':'string'}},'patternProperties':{'^x':{}}} | {'patternProperties':{'^x':{}},'additionalProperties':false} | ok
        {'not':{'const':1},'type':'number'} | {'not':{'const':1,'title':'a'},'type':'integer'} | ok
        {'not':{'const':2}} | {'not':{'const':1}} | not is new or changed
        {'properties':{'next':{'$ref':'#'},'a':{'type':'number'}}} | {'properties':{'next':{'$ref':'#'},'a':{'type':'integer'}}} | ok
        {'items':{'$ref':'#/$defs/a'},'$defs':{'a':{'type':'null'}}} | {'items':{'$ref':'#/$defs/a'},'$defs':{'a':{}}} | at /items:
        {'oneOf':[{'const':1},{'const':2},{'const':3}]} | {'oneOf':[{'const':1},{'const':2}]} | ok
        {'oneOf':[{'required':['a']},{'required':['b']}]} | {'required':['a']} | may match several branches
        {'oneOf':[{'properties':{'k':{'const':1}}},{'properties':{'k':{'const':2}}}]} | {'type':'object','properties':{'k':{'const':1}},'required':['k']} | ok
        """)
    void readerMustAcceptAllThatTheWriterAllows(String reader, String writer, String expected) {
        assertConflict(parse(reader), parse(writer), Policy.STRICT, expected);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void patternThatRe2CannotFinishCountsAsDoubt() {
        JsonSchemaDocument writer = parse("{'properties':{'a':true},'additionalProperties':false}");
        JsonSchemaDocument reader = parse("{'patternProperties':{'(?i)[\u0400-\u2000]':false}}");

        assertThat(reader.conflictsReading(writer, Policy.STRICT).isEmpty()).isFalse();
    }

    @Test
    void newPropertyOnAnOpenObjectFailsWithBothCures() {
        JsonSchemaDocument reader = parse("{'properties':{'a':{},'b':{'type':'string'}}}");
        JsonSchemaDocument writer = parse("{'properties':{'a':{}}}");

        assertThat(reader.conflictsReading(writer, Policy.STRICT).list())
                .singleElement()
                .asString()
                .contains("at /b:", "\"additionalProperties\": false", "compatibilityPolicy to LENIENT");
        assertConflict(reader, writer, Policy.LENIENT, "ok");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'properties':{'a':{}},'additionalProperties':false} | {'properties':{'a':{}}} | ok
        {'oneOf':[{'required':['a']},{'required':['b']}]} | {'required':['a']} | ok
        {'properties':{'a':{'type':'integer'}}} | {'properties':{'a':{'type':'string'}}} | at /a:
        {'properties':{'a':{'type':'integer'}}} | {'additionalProperties':{'type':'string'}} | at /a:
        {'required':['b']} | {'properties':{'a':{}}} | at /b:
        """)
    void lenientPolicyForgivesOnlyWhatTheWriterDoesNotDeclare(String reader, String writer, String expected) {
        assertConflict(parse(reader), parse(writer), Policy.LENIENT, expected);
    }

    @Test
    void changeInAReferenceIsFound() {
        String text = json("{'items':{'$ref':'a.json'}}");

        assertConflict(
                JsonSchemaDocument.parse(text, reference("a.json", parse("{'type':'integer'}"))),
                JsonSchemaDocument.parse(text, reference("a.json", parse("{'type':'string'}"))),
                Policy.STRICT,
                "at /items: the writer allows the type string");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Exhaustive
    void validatorFindsNoValueThatACompatibleReaderRefuses(boolean isClosed) throws InterruptedException {
        SchemaRegistry validators = SchemaRegistry.withDefaultDialect(
                isClosed ? SpecificationVersion.DRAFT_2019_09 : SpecificationVersion.DRAFT_7);
        Map<Boolean, Integer> verdicts = new HashMap<>();
        SeededTestRunner.forEach(400, 100_000, seed -> {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            JsonNode schema = JsonText.read(json(randomSchema(random, 0)));
            JsonSchemaDocument writer = parse(isClosed ? closed(schema) : schema.toString());
            JsonSchemaDocument reader = parse(
                    isClosed
                            ? closed(changed(schema, random))
                            : changed(schema, random).toString());
            boolean isCompatible =
                    reader.conflictsReading(writer, Policy.STRICT).isEmpty();
            verdicts.merge(isCompatible, 1, Integer::sum);

            assertConflict(parse(writer.text()), writer, Policy.STRICT, "ok");
            if (isCompatible) {
                Schema written = validators.getSchema(writer.root());
                Schema read = validators.getSchema(reader.root());
                assertThat(VALUES)
                        .as("%s reads %s", reader.text(), writer.text())
                        .allMatch(value -> !written.validate(value).isEmpty()
                                || read.validate(value).isEmpty());
            }
        });
        assertThat(verdicts).containsKeys(true, false);
    }

    /** Closes the schema with unevaluatedProperties, and uses that keyword for the objects in its lists, too. */
    private static String closed(JsonNode schema) {
        ObjectNode root = (ObjectNode)
                JsonText.read(schema.toString().replace("[{\"additionalProperties\"", "[{\"unevaluatedProperties\""));
        return root.put("unevaluatedProperties", false).toString();
    }

    private static String randomSchema(Random random, int depth) {
        return IntStream.range(0, depth > 2 ? 0 : 1 + random.nextInt(depth == 0 ? 4 : 2))
                .mapToObj(_ -> Pattern.compile("@")
                        .matcher(pick(random, KEYWORDS))
                        .replaceAll(_ -> Matcher.quoteReplacement(randomSchema(random, depth + 1))))
                .collect(joining(",", "{", "}"));
    }

    /** Removes and adds a few keywords, at the top and in the schemas inside. */
    private static JsonNode changed(JsonNode schema, Random random) {
        JsonNode copy = schema.deepCopy();
        change(copy, random);
        return copy;
    }

    private static void change(JsonNode schema, Random random) {
        if (schema instanceof ObjectNode object && !object.has("$ref")) {
            Keywords.forEachPart(object, SchemaPath.ROOT, (part, _) -> change(part, random));
            object.properties().removeIf(_ -> random.nextInt(6) == 0);
            if (random.nextInt(3) == 0) {
                object.setAll((ObjectNode) JsonText.read(json(randomSchema(random, 1))));
            }
        }
    }

    private static JsonSchemaDocument parse(String text) {
        return JsonSchemaDocument.parse(json(text), List.of());
    }
}
