package io.tidemark.schemas.record;

import static io.tidemark.schemas.record.RegistryEnvironment.ORDER;
import static io.tidemark.schemas.record.RegistryEnvironment.tagged;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CountedCpu;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RecordDecoderTest {
    private final RegistryEnvironment env = new RegistryEnvironment();
    private final int id = env.register("orders-value", SchemaType.AVRO, ORDER);
    private final RecordDecoder decoder = new RecordDecoder(env.registry.lookup());

    @Test
    void schemaCostsOneRequestAndThenNone() {
        assertThat(env.requestsOf(() -> assertThat(json(tagged(id, "02"))).contains("{\"id\":1}")))
                .isOne();

        RecordDecoder ofNextRequest = new RecordDecoder(env.registry.lookup());
        assertThat(env.requestsOf(() -> assertThat(ofNextRequest.decode(RecordPart.VALUE, record(tagged(id, "04"))))
                        .isPresent()))
                .isZero();
    }

    @Test
    void longKeyThatOnlyBeginsLikeTheIdOfASchemaHasNone() {
        int message = env.register("a-value", SchemaType.PROTOBUF, "syntax = 'proto3'; message A { int32 a = 1; }");

        assertThat(decoder.decode(RecordPart.KEY, record(tagged(id, "00002a")))).isEmpty();
        assertThat(decoder.decode(RecordPart.KEY, record(tagged(message, "00102a"))))
                .isEmpty();
        assertThat(decoder.decode(RecordPart.KEY, record(tagged(id, "808001"))).flatMap(Decoded::json))
                .contains(Bytes.utf8("{\"id\":8192}"));
        assertThat(decoder.decode(RecordPart.VALUE, record(tagged(id, "00002a")))
                        .flatMap(Decoded::error))
                .isPresent();
    }

    @Test
    void guidInTheHeaderCountsMoreThanAZeroByteInTheValue() {
        int numbers = env.register("numbers", SchemaType.AVRO, "{'type':'fixed','name':'F','size':6}");

        Optional<Decoded> decoded = decoder.decode(
                RecordPart.VALUE, record(tagged(id, "02"), env.guidHeader("__value_schema_id", numbers, "")));

        assertThat(decoded.orElseThrow().schemaId()).isEqualTo(numbers);
        assertThat(decoded.orElseThrow().error()).isEmpty();
    }

    @Test
    void headerOfProtobufHasTheMessageIndexes() {
        int two =
                env.register("two", SchemaType.PROTOBUF, "syntax = 'proto3'; message A {} message B { int32 b = 1; }");

        assertThat(json(Bytes.wrap(TestCodec.hex("0807")), env.guidHeader("__value_schema_id", two, "0202")))
                .contains("{\"b\":7}");
        assertThat(json(Bytes.wrap(TestCodec.hex("0807")), env.guidHeader("__key_schema_id", two, "0202")))
                .isEmpty();
    }

    @Test
    void textsAndSmallBinaryNumbersCostNoRequest() {
        Stream<Bytes> values = Stream.of(
                Bytes.EMPTY, Bytes.utf8("{\"id\":1}"), Bytes.wrap(new byte[4]), tagged(0, "0f4240"), tagged(-1, ""));

        assertThat(env.requestsOf(
                        () -> values.forEach(value -> assertThat(json(value)).isEmpty())))
                .isZero();
    }

    @Test
    void manyIdsAboveTheHighestCostTwoRequestsAndHideNoSchema() {
        assertThat(env.requestsOf(() -> IntStream.range(100, 1_100).forEach(unknown -> json(tagged(unknown, "02")))))
                .isEqualTo(2);
        assertThat(json(tagged(id, "02"))).isPresent();
    }

    @Test
    void unknownGuidsUseUpTheBudgetAndHideNoSchema() {
        CountedCpu.charged(1).call(() -> {
            assertThat(env.requestsOf(this::decodeUnknownGuidsWhileTheBudgetLasts))
                    .isEqualTo(101);
            return assertThat(json(tagged(id, "02"))).isPresent();
        });
    }

    private void decodeUnknownGuidsWhileTheBudgetLasts() {
        for (int i = 0; i < 1_000 && !CpuBudget.isUsedUp(); i++) {
            Bytes guid = Bytes.wrap(TestCodec.hex("01%032x".formatted(i)));
            assertThat(json(Bytes.EMPTY, new RecordHeader("__value_schema_id", Optional.of(guid))))
                    .isEmpty();
        }
    }

    @Test
    @Exhaustive
    void recordsThatAlternateBetweenMoreSchemasThanTheCacheHoldsAreAllDecoded() {
        List<Integer> ids = env.registerMoreThanTheCacheHolds("large");

        long requests = env.requestsOf(() -> IntStream.range(0, 1_500)
                .forEach(i ->
                        assertThat(json(tagged(ids.get(i % ids.size()), "02"))).contains("{\"id\":1}")));

        assertThat(requests).isEqualTo(ids.size());
    }

    @Test
    void tableParsesEachSchemaOnceAlthoughTheCacheHoldsFewer() {
        List<Integer> ids = env.registerMoreThanTheCacheHolds("large");
        ShapedDecoder table = new ShapedDecoder(env.registry.lookup(), new TopicName("t"));

        List<Object> parsed = IntStream.range(0, 2 * ids.size())
                .mapToObj(i -> table.decode(RecordPart.VALUE, record(tagged(ids.get(i % ids.size()), "02"))))
                .<Object>map(value ->
                        ((Shape.Struct) value.orElseThrow().shape()).sources().get(0))
                .toList();

        assertThat(parsed.get(ids.size())).as("the first schema is used again").isSameAs(parsed.getFirst());
    }

    @Test
    void missIsForgottenWithItsRequest() {
        StoredRecord early = record(tagged(id + 1, "02"));
        assertThat(decoder.decode(RecordPart.VALUE, early)).isEmpty();

        env.register("later", SchemaType.AVRO, "'int'");

        assertThat(decoder.decode(RecordPart.VALUE, early)).isEmpty();
        assertThat(new RecordDecoder(env.registry.lookup()).decode(RecordPart.VALUE, early))
                .isPresent();
    }

    @Test
    void valueAboveOneMebibyteGetsAnError() {
        assertThat(decoder.decode(RecordPart.VALUE, record(tagged(id, "00".repeat((1 << 20) + 1))))
                        .flatMap(Decoded::error))
                .contains("$: data larger than 1 MiB is not decoded");
    }

    @Test
    @Exhaustive
    void recordsThatFailAfterMegabytesSoonUseUpTheBudgetAndKeepTheirOwnError() {
        int wide = env.register(
                "wide",
                SchemaType.AVRO,
                "{'type':'array','items':{'type':'enum','name':'E','symbols':['" + "S".repeat(100_000) + "']}}");
        StoredRecord costly = record(tagged(wide, "64" + "00".repeat(51)));

        CountedCpu.charged(1).call(() -> {
            for (int i = 0; i < 12; i++) {
                assertThat(CpuBudget.isUsedUp()).isEqualTo(i > 9);
                assertThat(decoder.decode(RecordPart.VALUE, costly).flatMap(Decoded::error))
                        .hasValueSatisfying(error -> assertThat(error).endsWith("the result has more than 4 MiB"));
            }
            return assertThat(json(tagged(id, "02"))).isPresent();
        });
    }

    @Test
    void compiledPatternsCountInTheCache() {
        RegisteredSchema schema = env.registry
                .lookup()
                .byId(env.register("pattern", SchemaType.JSON, "{'pattern':'^.{0,1000}$'}"))
                .orElseThrow();
        int parsedBytes = schema.memoryBytes();

        new RecordEncoder(schema, env.registry.lookup()).encode(Bytes.utf8("\"a\""));

        assertThat(schema.memoryBytes()).isGreaterThan(parsedBytes + 40_000);
        assertThat(env.registry.lookup().cached(schema.id())).containsSame(schema);
    }

    private Optional<String> json(Bytes value, RecordHeader... headers) {
        return decoder.decode(RecordPart.VALUE, record(value, headers))
                .flatMap(Decoded::json)
                .map(Bytes::utf8);
    }

    private static StoredRecord record(Bytes both, RecordHeader... headers) {
        return new StoredRecord(0, 0, Optional.of(both), Optional.of(both), List.of(headers));
    }
}
