package io.tidemark.schemas.record;

import static io.tidemark.schemas.record.TestCodec.avro;
import static io.tidemark.schemas.record.TestCodec.hex;
import static io.tidemark.schemas.record.TestCodec.jsonSchema;
import static io.tidemark.schemas.record.TestCodec.protobuf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.store.embedded.ChildProcess;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Small schemas and records that would fill the heap, or run for years, without their limits. */
@Exhaustive
@Nightly
public final class HarmfulRecordsIT {
    private static final String HUGE = "feffffffffffffff7f";
    private static final String NULLS = "{'type':'array','items':'null'}";

    private record Case(String name, String expected, Supplier<Object> action) {}

    @Test
    @Timeout(180)
    void eachHarmfulInputEndsInAHeapOf256Megabytes() throws IOException, InterruptedException {
        Process child = ChildProcess.start(HarmfulRecordsIT.class);
        try {
            assertThat(child.inputReader(UTF_8).lines())
                    .containsExactlyElementsOf(cases().stream().map(Case::name).toList());
            assertThat(child.waitFor()).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    /** Prints the name of each case, and its result if that is not the expected one. */
    public static void main(String[] arguments) {
        for (Case harmful : cases()) {
            String result;
            try {
                result = "accepted " + harmful.action().get().getClass().getSimpleName();
            } catch (MisfitException e) {
                result = e.getMessage();
            }
            System.out.println(harmful.name() + (result.contains(harmful.expected()) ? "" : ": " + result));
        }
    }

    private static List<Case> cases() {
        return List.of(
                new Case("deep message in validation", "levels deep", () -> {
                    protobuf("message M { optional M m = 1; }").check(nestedMessages());
                    return "";
                }),
                new Case("huge string", "ends too early", () -> avro("'string'").decode(hex("feffffff0f"))),
                new Case(
                        "huge fixed",
                        "ends too early",
                        () -> avro("{'type':'fixed','name':'F','size':2000000000}")
                                .decode(hex("00"))),
                new Case(
                        "huge array",
                        "ends too early",
                        () -> avro("{'type':'array','items':'long'}").decode(hex(HUGE))),
                new Case("array of nulls", "too many values", () -> avro(NULLS).decode(hex(HUGE))),
                new Case(
                        "endless record",
                        "levels deep",
                        () -> avro("{'type':'record','name':'R','fields':[{'name':'r','type':'R'}]}")
                                .decode(hex("00"))),
                new Case(
                        "long names",
                        "more than 4 MiB",
                        () -> avro("{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'"
                                        + "n".repeat(200) + "','type':'boolean'}]}}")
                                .decode(hex("80897a" + "00".repeat(1_000_001)))),
                new Case(
                        "long decimal",
                        "more than 128 bytes",
                        () -> avro("{'type':'bytes','logicalType':'decimal','precision':9}")
                                .decode(hex("80897a" + "01".repeat(1_000_000)))),
                new Case(
                        "huge scale",
                        "exponent",
                        () -> avro("{'type':'bytes','logicalType':'decimal','precision':2000000000,'scale':2000000000}")
                                .encode("0")),
                new Case(
                        "large defaults",
                        "more than 4 MiB",
                        () ->
                                avro("{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'a','type':'string','default':'"
                                                + "x".repeat(100_000) + "'}]}}")
                                        .encode("[" + "{},".repeat(10_000) + "{}]")),
                new Case(
                        "second tries of unions",
                        "values, including defaults",
                        () -> avro("{'type':'record','name':'R','fields':[{'name':'R','type':['null','R']}]}")
                                .encode("{'R':".repeat(60) + "1" + "}".repeat(60))),
                new Case(
                        "deep message",
                        "levels deep",
                        () -> protobuf("message M { optional M m = 1; }").decode(nestedMessages())),
                new Case(
                        "many wide messages",
                        "accepted",
                        () -> protobuf("syntax = 'proto3'; message M { repeated M m = 1; "
                                        + numbered(2, 500, "optional int32 f%d = %1$d;", "") + " }")
                                .decode(hex("00" + "0a00".repeat(500_000)))),
                new Case(
                        "many JSON values",
                        "250000 values",
                        () -> jsonSchema("{}").encode("[" + "{},".repeat(1_000_000) + "{}]")),
                new Case(
                        "$ref in a circle",
                        "nested keywords",
                        () -> jsonSchema("{'$ref':'#'}").encode("1")),
                new Case(
                        "doubling $refs",
                        "100000 steps",
                        () -> jsonSchema(doubling("allOf", "true", "")).encode("1")),
                new Case(
                        "doubling errors",
                        "100000 steps",
                        () -> jsonSchema(doubling(
                                        "anyOf", "{'required':[" + numbered(0, 1_000, "'f%d'", ",") + "]}", ""))
                                .encode("{}")),
                new Case(
                        "doubling below unevaluatedProperties",
                        "100000 steps",
                        () -> jsonSchema(
                                        doubling("allOf", "true", "'$schema':'2020-12','unevaluatedProperties':false,"))
                                .encode("1")),
                new Case(
                        "backtracking pattern",
                        "does not match",
                        () -> jsonSchema("{'pattern':'^(a+)+$'}").encode("'" + "a".repeat(10_000) + "!'")),
                new Case(
                        "nested repetition counts",
                        "too large",
                        () -> jsonSchema("{'pattern':'((a{1000}){1000}){1000}'}")
                                .encode("'a'")),
                new Case(
                        "large pattern on a long text",
                        "100000 steps",
                        () -> jsonSchema("{'pattern':'(a?){999}b'}").encode("'" + "a".repeat(1_000_000) + "'")),
                new Case(
                        "many patterns",
                        "more than 16 MiB",
                        () -> jsonSchema("{'allOf':[" + numbered(0, 5_000, "{'pattern':'.{1000}%d'}", ",") + "]}")
                                .encode("'a'")),
                new Case(
                        "long unique list",
                        "100000 steps",
                        () -> jsonSchema("{'uniqueItems':true}").encode("[" + numbered(0, 100_000, "%d", ",") + "]")));
    }

    private static String numbered(int from, int to, String format, String separator) {
        return IntStream.range(from, to).mapToObj(format::formatted).collect(Collectors.joining(separator));
    }

    /** Each definition refers to the next one twice. */
    private static String doubling(String keyword, String last, String atRoot) {
        String definitions = IntStream.range(0, 40)
                .mapToObj(i ->
                        "'d%d':{'%s':[{'$ref':'#/$defs/d%d'},{'$ref':'#/$defs/d%3$d'}]},".formatted(i, keyword, i + 1))
                .collect(Collectors.joining());
        return "{" + atRoot + "'$ref':'#/$defs/d0','$defs':{" + definitions + "'d40':" + last + "}}";
    }

    private static byte[] nestedMessages() {
        try (ByteOutput out = new ByteOutput(0)) {
            int depth = 5_000;
            out.write(hex("00" + "0a".repeat(depth)));
            IntStream.range(0, depth).forEach(i -> out.insertLength(1 + depth - i));
            return out.toBytes().toByteArray();
        }
    }
}
