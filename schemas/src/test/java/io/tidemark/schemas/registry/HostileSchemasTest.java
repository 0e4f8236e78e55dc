package io.tidemark.schemas.registry;

import static io.tidemark.registry.subject.SchemaType.AVRO;
import static io.tidemark.registry.subject.SchemaType.JSON;
import static io.tidemark.registry.subject.SchemaType.PROTOBUF;
import static io.tidemark.schemas.SchemaAssertions.assertRefused;
import static io.tidemark.schemas.SchemaAssertions.json;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.Exhaustive;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaLimits;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends small schemas that describe huge work. The garbage of a refusal is counted too, so the test proves that it is
 * quick, and that it fits into a heap of 256 MB.
 */
@Exhaustive
final class HostileSchemasTest {
    private static final long MAX_ALLOCATED_BYTES = 192 << 20;

    private final SchemaRegistry registry = new TestRegistry().process();

    static Stream<Arguments> tooLarge() {
        return Stream.of(
                Arguments.of("types when each use", AVRO, doubling(40, "'int'")),
                Arguments.of(
                        "levels deep",
                        AVRO,
                        join(
                                3_000,
                                i -> "{'type':'record','name':'R" + i + "','fields':[{'name':'a','type':'"
                                        + (i == 0 ? "int" : "R" + (i - 1)) + "'}]}",
                                "[",
                                "]")),
                Arguments.of(
                        "levels deep",
                        AVRO,
                        join(
                                3_000,
                                i -> "{'type':'record','name':'R" + i + "','fields':[{'name':'a','type':'R"
                                        + (i + 1) % 3_000 + "'}]}",
                                "[",
                                "]")),
                Arguments.of("levels deep", AVRO, "[".repeat(100_000)),
                Arguments.of(
                        "characters",
                        AVRO,
                        "{'type':'fixed','size':1,'name':'F','namespace':'" + "n".repeat(100_000) + "'}"),
                Arguments.of("300000 bytes", JSON, "{'title':'" + "é".repeat(150_000) + "'}"),
                Arguments.of("levels deep", JSON, "{'not':".repeat(201) + "{}" + "}".repeat(201)),
                Arguments.of("characters", JSON, "{'$id':'http://a/" + "b".repeat(100_000) + "/'}"),
                Arguments.of("levels deep", PROTOBUF, "message M {".repeat(20_000)),
                Arguments.of("characters", PROTOBUF, "package " + "p.".repeat(50_000) + "p;"),
                Arguments.of(
                        "characters in total",
                        PROTOBUF,
                        "package " + "p".repeat(1_000) + ";"
                                + join(15_000, i -> "message M" + i + "{}", "", "")
                                        .replace(",", "")));
    }

    @ParameterizedTest(name = "{index}: {1}, {0}")
    @MethodSource("tooLarge")
    void hugeSchemaIsRefused(String cause, SchemaType type, String text) {
        assertCheap(() ->
                assertRefused(SchemaError.TOO_LARGE, () -> register(type, text)).contains(cause));
    }

    static Stream<Arguments> hardToCompare() {
        return Stream.of(
                Arguments.of(AVRO, doubling(15, "'int'"), doubling(15, "'string'")),
                // Avro's own check needs 2 to the power of 7 * 8 messages for these two.
                Arguments.of(AVRO, ring(7, "int"), ring(8, "string")),
                Arguments.of(JSON, refs(1_500, "integer"), refs(1_500, "string")),
                Arguments.of(JSON, choices(40, 1), choices(40, 2)),
                Arguments.of(JSON, listed(3_000), listed(3_001)),
                Arguments.of(JSON, "{'multipleOf':1e999999999}", "{'multipleOf':3e-999999999}"),
                Arguments.of(JSON, "{'enum':[1e999999999]}", "{'enum':[1e-999999999]}"),
                Arguments.of(
                        JSON, "{'properties':{'a':{}}}", "{'patternProperties':{'((a{1000}){1000}){1000}':false}}"));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("hardToCompare")
    void comparisonOfHardSchemasEnds(SchemaType type, String first, String second) {
        register(type, first);

        assertCheap(() -> assertRefused(SchemaError.INCOMPATIBLE, () -> register(type, second))
                .hasSizeLessThan(20_000));
    }

    @Test
    void deepOptionIsKeptWithoutBeingInterpreted() {
        String option =
                "import 'google/protobuf/descriptor.proto'; message M { optional M m = 1; } extend google.protobuf.FileOptions { optional M m = 5000; } option (m)";

        assertCheap(() -> register(PROTOBUF, option + " = " + "{ m ".repeat(20_000) + "{}" + "}".repeat(20_000) + ";"));
        assertCheap(() -> register(PROTOBUF, option + ".m".repeat(20_000) + " = {};"));
    }

    @Test
    void schemasAtTheLimitOfDepthAreAccepted() {
        int depth = SchemaLimits.MAX_DEPTH;

        for (String leaf : List.of("int", "long")) {
            registry.registrar()
                    .register(
                            "a",
                            definition(
                                    AVRO,
                                    "{'type':'array','items':".repeat(depth - 1) + "'" + leaf + "'"
                                            + "}".repeat(depth - 1)));
        }
        for (String leaf : List.of("integer", "number")) {
            registry.registrar()
                    .register(
                            "j",
                            definition(
                                    JSON,
                                    "{'items':".repeat(depth - 1) + "{'type':'" + leaf + "'}" + "}".repeat(depth - 1)));
        }
        for (String leaf : List.of("int32", "int64")) {
            registry.registrar()
                    .register(
                            "p",
                            definition(
                                    PROTOBUF,
                                    "message M {".repeat(depth) + "optional " + leaf + " a = 1;" + "}".repeat(depth)));
        }
        assertThat(registry.lookup().highestId()).isEqualTo(6);
    }

    /** Each record has two fields of the next one. */
    private static String doubling(int levels, String leaf) {
        String type = leaf;
        for (int i = 0; i < levels; i++) {
            type = "{'type':'record','name':'R" + i + "','fields':[{'name':'a','type':" + type + "},{'name':'b','type':"
                    + (i == 0 ? leaf : "'R" + (i - 1) + "'") + "}]}";
        }
        return type;
    }

    /** The same, but the last record has the first one, and all have the same simple name. */
    private static String ring(int size, String leaf) {
        String type = "'n0.R'";
        for (int i = size - 1; i >= 0; i--) {
            type = "{'type':'record','name':'n" + i + ".R','fields':[{'name':'a','type':" + type
                    + "},{'name':'b','type':'n" + (i + 1) % size + ".R'},{'name':'c','type':'" + leaf + "'}]}";
        }
        return type;
    }

    private static String refs(int levels, String leaf) {
        return join(
                levels,
                i -> "'d" + i + "':{'properties':{'a':{'$ref':'#/$defs/d" + (i + 1) + "'},'b':{'$ref':'#/$defs/d"
                        + (i + 1) + "'}}}",
                "{'$ref':'#/$defs/d0','$defs':{",
                ",'d" + levels + "':{'type':'" + leaf + "'}}}");
    }

    private static String choices(int count, int minimum) {
        return join(
                count,
                i -> "{'anyOf':[{'required':['a" + i + "']},{'required':['b" + i + "']}]}",
                "{'minimum':" + minimum + ",'allOf':[",
                "]}");
    }

    private static String listed(int branches) {
        return join(3_000, String::valueOf, "{'enum':[", "],")
                + join(branches, i -> "{'const':" + i + "}", "'anyOf':[", "]}");
    }

    private static String join(int count, IntFunction<String> part, String prefix, String suffix) {
        return IntStream.range(0, count).mapToObj(part).collect(joining(",", prefix, suffix));
    }

    private void register(SchemaType type, String text) {
        registry.registrar().register("s", definition(type, text));
    }

    private static SchemaDefinition definition(SchemaType type, String text) {
        return new SchemaDefinition(type, json(text), List.of());
    }

    private static void assertCheap(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(MAX_ALLOCATED_BYTES);
    }
}
