package io.tidemark.schemas.record;

import static io.tidemark.schemas.record.RegistryEnvironment.ORDER;
import static io.tidemark.schemas.record.RegistryEnvironment.tagged;
import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.simulation.TopicEnvironment.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.DeliveryFilter.Verdict;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.layout.StoreLayout;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DecodedDeliveryTest {
    private static final String NAME = "billing";

    private final RegistryEnvironment env = new RegistryEnvironment();
    private final int id = env.register("orders-value", SchemaType.AVRO, ORDER);
    private final List<List<DeliveredRecord>> calls = new ArrayList<>();
    private SubscriberInvoker.Response response = new SubscriberInvoker.Response.Handled();

    @Test
    void decodableValuesGetJsonAndOthersPassUnchanged() {
        subscribe(true);
        append(tagged(id, "02"), tagged(id, "80"), tagged(99, "02"), Bytes.utf8("text"));

        deliver();

        assertThat(calls.get(0).stream().map(DeliveredRecord::decodedValue))
                .containsExactly(
                        Optional.of(new DeliveredRecord.Json("AVRO", id, Bytes.utf8("{\"id\":1}"))),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
    }

    @Test
    void subscriptionThatNoLongerDecodesReadsNoSchema() {
        subscribe(true);
        subscribe(false);
        append(tagged(id, "02"));

        assertThat(env.requestsOf(this::deliver)).isZero();
        assertThat(calls.get(0).get(0).decodedValue()).isEmpty();
    }

    @Test
    void filterSeesJsonAlthoughTheFunctionGetsTheStoredBytes() {
        Optional<Bytes> wanted = Optional.of(Bytes.utf8("{\"id\":2}"));
        env.process.useFilters(_ -> ResultOrError.of(
                record -> record.decodedValue().map(DeliveredRecord.Json::text).equals(wanted)
                        ? Verdict.MATCHES
                        : Verdict.PASSED_OVER));
        SubscriptionRequest filtered = new SubscriptionRequest(
                TOPIC,
                NAME,
                "function",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(false),
                List.of("{}"),
                Duration.ZERO);
        value(env.process.subscriptions().put(filtered, 10, /* startsPaused= */ false));
        append(tagged(id, "02"), tagged(id, "04"));

        deliver();

        assertThat(calls.get(0)).singleElement().satisfies(sent -> {
            assertThat(sent.sourceOffset()).isEqualTo(1);
            assertThat(sent.decodedValue()).isEmpty();
        });
    }

    @Test
    void eventsAreSizedAfterDecoding() {
        int wide = env.register(
                "wide",
                SchemaType.AVRO,
                "{'type':'array','items':{'type':'enum','name':'E','symbols':['" + "S".repeat(100_000) + "']}}");
        Bytes threeMegabytes = tagged(wide, "3c" + "00".repeat(31));
        subscribe(true);
        append(threeMegabytes, threeMegabytes);
        append(List.of(new NewRecord(-1, Optional.of(threeMegabytes), Optional.of(threeMegabytes), List.of())));

        deliver();

        assertThat(calls.stream()
                        .map(call -> call.stream()
                                .map(record -> record.decodedValue().isPresent())
                                .toList()))
                .containsExactly(List.of(true), List.of(true, false));
    }

    @Test
    @Exhaustive
    void recordAfterManyCostlyOnesIsDecodedInALaterCall() {
        int wide = env.register(
                "wide",
                SchemaType.AVRO,
                "{'type':'array','items':{'type':'enum','name':'E','symbols':['" + "S".repeat(100_000) + "']}}");
        Bytes[] values = new Bytes[13];
        Arrays.fill(values, tagged(wide, "64" + "00".repeat(51)));
        values[12] = tagged(id, "02");
        subscribe(true);
        append(values);

        deliver();

        assertThat(calls).hasSizeGreaterThan(1);
        assertThat(calls.stream().flatMap(List::stream))
                .hasSize(13)
                .last()
                .satisfies(last -> assertThat(last.decodedValue()).isPresent());
    }

    @Test
    void failingRegistryDelaysTheCallAndDeliversNoBytesInstead() {
        subscribe(true);
        append(tagged(id, "02"));
        env.faults.fail(RegistryEnvironment::isForRegistry);

        deliver();

        assertThat(calls).isEmpty();
        assertThat(value(env.process.subscriptions().describe(TOPIC, NAME))
                        .partitions()
                        .get(0)
                        .cursor()
                        .attempts()
                        .lastError())
                .startsWith("cannot read a schema");

        env.faults.heal();
        env.log.passes(Duration.ofMinutes(2));
        deliver();

        assertThat(calls.get(0).get(0).decodedValue()).isPresent();
    }

    @Test
    void deadLetterKeepsTheStoredBytesAndIsRedrivenAsJson() {
        subscribe(true);
        append(tagged(id, "02"));
        response = new SubscriberInvoker.Response.Failed(Optional.empty(), "no");
        deliver();

        response = new SubscriberInvoker.Response.Handled();
        value(env.process.subscriptions().redrive(TOPIC, NAME));
        deliver();

        assertThat(calls).hasSize(2);
        assertThat(calls.get(1).get(0).record().value()).contains(tagged(id, "02"));
        assertThat(calls.get(1).get(0).decodedValue()).isPresent();
    }

    @Test
    void decodeRaisesLayout3() {
        env.log.nameLayout(3);

        assertThat(env.log.process().subscriptions().put(request(true), 10, /* startsPaused= */ false))
                .isInstanceOf(ResultOrError.Success.class);

        assertThat(StoreLayout.read(env.log.items())).isEqualTo(5);
    }

    private void subscribe(boolean decodes) {
        value(env.process.subscriptions().put(request(decodes), 10, /* startsPaused= */ false));
    }

    private static SubscriptionRequest request(boolean decodes) {
        return new SubscriptionRequest(
                TOPIC,
                NAME,
                "function",
                Optional.empty(),
                Optional.empty(),
                Optional.of(1),
                Optional.empty(),
                Optional.of(decodes),
                List.of(),
                Duration.ZERO);
    }

    private void append(Bytes... values) {
        append(Stream.of(values)
                .map(value -> new NewRecord(-1, Optional.empty(), Optional.of(value), List.of()))
                .toList());
    }

    private void append(List<NewRecord> records) {
        value(TopicEnvironment.produce(env.process, 0, BatchWriter.plain(records, Optional.empty())));
    }

    private void deliver() {
        List<SubscriptionAndPartition> due = new ArrayList<>();
        env.process.subscriptions().wakeDueAndMeasureLag(due::add);
        SubscriberInvoker function = (_, records) -> {
            calls.add(records);
            return response;
        };
        due.forEach(
                partition -> env.process.subscriptions().deliver(partition, function, RequestDeadline.NONE, _ -> {}));
    }
}
