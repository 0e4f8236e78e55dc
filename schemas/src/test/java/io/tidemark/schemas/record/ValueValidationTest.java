package io.tidemark.schemas.record;

import static io.tidemark.schemas.record.RegistryEnvironment.ORDER;
import static io.tidemark.schemas.record.RegistryEnvironment.tagged;
import static io.tidemark.simulation.TopicEnvironment.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CountedCpu;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.ValueCheck;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ValueValidationTest {
    private static final String SUBJECT = "orders-value";

    private final RegistryEnvironment env = new RegistryEnvironment();
    private final int id = env.register(SUBJECT, SchemaType.AVRO, ORDER);

    @BeforeEach
    void turnOnValidation() {
        validate("true");
    }

    @Test
    void fittingValuesAndTombstonesAreStoredInEachCodec() {
        List<NewRecord> records = List.of(
                record(tagged(id, "02")),
                new NewRecord(-1, Optional.of(Bytes.utf8("any key")), Optional.empty(), List.of()),
                record(Bytes.wrap(new byte[] {2}), env.guidHeader("__value_schema_id", id, "")));

        for (Bytes batch : BatchWriter.inEachCodec(records)) {
            TestEnvironment.value(TopicEnvironment.produce(env.process, 0, batch));
        }

        assertThat(TopicEnvironment.readFrom(env.process, 0, 0)).hasSize(15);
    }

    @Test
    void batchWithInvalidValuesIsRefusedWithTheCauseOfEach() {
        int foreign = env.register("other", SchemaType.AVRO, "'int'");

        KafkaErrorDetails refusal = refusal(
                tagged(id, "02"), Bytes.utf8("text"), tagged(99, "02"), tagged(foreign, "02"), tagged(id, "80"));

        assertThat(refusal.error()).isEqualTo(KafkaError.INVALID_RECORD);
        assertThat(refusal.recordErrors().stream().map(error -> error.batchIndex() + " " + error.message()))
                .containsExactly(
                        "1 the value has no schema id, but the topic requires a schema of orders-value",
                        "2 the registry has no schema with the id 99",
                        "3 the schema with the id 2 is not a live version of orders-value",
                        "4 the value does not match schema 1: $.id: the data ends too early");
        assertThat(TopicEnvironment.readFrom(env.process, 0, 0)).isEmpty();
    }

    @Test
    void subjectIsReadOnceIn30SecondsAndTheSchemaOnlyOnce() {
        assertThat(env.requestsOf(() -> store(tagged(id, "02")))).isEqualTo(2);
        env.log.passes(Duration.ofSeconds(29));
        assertThat(env.requestsOf(() -> store(tagged(id, "02")))).isZero();
        env.log.passes(Duration.ofSeconds(1));
        assertThat(env.requestsOf(() -> store(tagged(id, "02")))).isOne();
    }

    @Test
    void topicWithoutValidationCostsNoRequest() {
        validate("false");

        assertThat(env.requestsOf(() -> store(tagged(99, "02")))).isZero();
    }

    @Test
    void firstRecordOfANewVersionPassesAlthoughTheSubjectIsCached() {
        store(tagged(id, "02"));

        int next = env.register(SUBJECT, SchemaType.AVRO, ORDER.replace("'int'", "'long'"));

        store(tagged(next, "02"));
    }

    @Test
    void deletedVersionIsRefusedAfter30SecondsWithOneReadForTheBatch() {
        store(tagged(id, "02"));
        env.other.deleter().deleteSubject(SUBJECT, false);
        env.log.passes(RecordSchemas.SUBJECT_MAX_AGE);

        assertThat(env.requestsOf(() -> assertThat(
                                refusal(tagged(id, "02"), tagged(id, "04")).recordErrors())
                        .hasSize(2)))
                .isOne();
    }

    @Test
    void failingRegistryGivesAnErrorThatClientsRetry() {
        env.faults.fail(RegistryEnvironment::isForRegistry);

        assertThat(refusal(tagged(id, "02")).error()).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
    }

    @Test
    void validValueAfterManyThatExceedALimitIsNotBlamed() {
        env.other.deleter().deleteSubject(SUBJECT, false);
        int circle = env.register(SUBJECT, SchemaType.JSON, "{'anyOf':[{'const':2},{'$ref':'#'}]}");
        Bytes[] values = Collections.nCopies(8, tagged(circle, "31")).toArray(Bytes[]::new);
        values[7] = tagged(circle, "32");

        assertThat(refusal(values).recordErrors())
                .hasSize(7)
                .allSatisfy(error -> assertThat(error.message()).contains("nested keywords"));
    }

    @Test
    @Exhaustive
    void valuesThatAlternateBetweenMoreSchemasThanTheCacheHoldsAreStored() {
        List<Integer> ids = env.registerMoreThanTheCacheHolds(SUBJECT);
        Bytes[] values = IntStream.range(0, 1_500)
                .mapToObj(i -> tagged(ids.get(i % ids.size()), "02"))
                .toArray(Bytes[]::new);

        TestEnvironment.value(
                CountedCpu.charged(1).call(() -> TopicEnvironment.produce(env.process, 0, batch(values))));
    }

    @ParameterizedTest
    @CsvSource({"0, 1, MESSAGE_TOO_LARGE", "9, 1, REQUEST_TIMED_OUT", "0, 0, REQUEST_TIMED_OUT"})
    void batchFailsForGoodOnlyIfItAloneUsesUpTheTime(int secondsBefore, int longRequests, KafkaError error) {
        env.faults.beforeFirst(
                RegistryEnvironment::isForRegistry,
                () -> CpuBudget.charge(Duration.ofSeconds(longRequests == 0 ? 1 : 11)));

        KafkaErrorDetails refusal = CountedCpu.charged(longRequests).call(() -> {
            CpuBudget.charge(Duration.ofSeconds(secondsBefore));
            return refusal(tagged(id, "02"), tagged(id, "02"));
        });

        assertThat(refusal.error()).isEqualTo(error);
        assertThat(refusal.message()).contains("CPU time");
    }

    @Test
    void recordAboveFourMebibytesIsRefusedUnseen() {
        NewRecord large =
                record(Bytes.concat(List.of(tagged(id, ""), Bytes.wrap(new byte[ValueCheck.MAX_RECORD_BYTES]))));
        Bytes batch = BatchWriter.write(List.of(large), CompressionCodec.ZSTD, Optional.empty(), false);

        assertThat(details(TopicEnvironment.produce(env.process, 0, batch)).message())
                .endsWith("cannot be validated");
    }

    @Test
    void libraryWithoutARegistryStoresNoUncheckedValue() {
        assertThat(details(TopicEnvironment.produce(env.log.process(), 0, batch(tagged(id, "02"))))
                        .error())
                .isEqualTo(KafkaError.POLICY_VIOLATION);
    }

    private void validate(String flag) {
        TestEnvironment.value(env.process
                .topics()
                .alterConfigs(TOPIC, List.of(TopicConfigChange.set(TopicConfig.SCHEMA_VALIDATE, flag))));
    }

    private void store(Bytes value) {
        TestEnvironment.value(TopicEnvironment.produce(env.process, 0, batch(value)));
    }

    private KafkaErrorDetails refusal(Bytes... values) {
        return details(TopicEnvironment.produce(env.process, 0, batch(values)));
    }

    private static KafkaErrorDetails details(ResultOrError<BatchAppendResult> result) {
        assertThat(result).isInstanceOf(ResultOrError.Failure.class);
        return ((ResultOrError.Failure<BatchAppendResult>) result).details();
    }

    private static Bytes batch(Bytes... values) {
        return BatchWriter.plain(Stream.of(values).map(value -> record(value)).toList(), Optional.empty());
    }

    private static NewRecord record(Bytes value, RecordHeader... headers) {
        return new NewRecord(-1, Optional.empty(), Optional.of(value), List.of(headers));
    }
}
