package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** Sends the same random changes and descriptions of quotas to a broker and to a server. */
@Nightly
final class QuotasMatchKafkaIT {
    private static final String DEFAULT = "(null)";
    private static final List<String> TYPES = List.of("user", "client-id");
    private static final List<String> NAMES = List.of("quota-a", "quota b:/ä", "*", "<default>", DEFAULT);
    private static final List<String> KEYS = List.of("producer_byte_rate", "consumer_byte_rate");

    /** The broker is shared with other tests, so no valid rate may slow them. */
    private static final List<Double> RATES = List.of(1e9, 2e9, 3e12, (double) Long.MAX_VALUE);

    private static final List<Double> WRONG_RATES = List.of(0.0, -1.0, 1e9 + 0.5, 1e19, Double.POSITIVE_INFINITY);
    private static final DescribeClientQuotasRequestData ALL = new DescribeClientQuotasRequestData();

    @Test
    void randomChangesAndDescriptionsGetTheBrokersAnswers() throws IOException {
        try (TestServer server = new TestServer();
                RawClient tidemark = new RawClient(server.port());
                RawClient kafka =
                        new RawClient(Utils.getPort(KafkaBroker.running().bootstrapServers()))) {
            try {
                for (long seed : SeededTestRunner.seeds(SeededTestRunner.size(1, 20))) {
                    Random random = new Random(seed);
                    for (int step = 0; step < 60; step++) {
                        compare(kafka, tidemark, change(random), seed);
                        // A broker learns of a change a moment after its controller has answered.
                        ConditionWaiter.until(() -> answer(kafka, ALL), answer(tidemark, ALL)::equals);
                        for (int i = 0; i < 5; i++) {
                            compare(kafka, tidemark, description(random), seed);
                        }
                    }
                }
            } finally {
                removeAll(kafka);
            }
        }
    }

    private static void compare(RawClient kafka, RawClient tidemark, ApiMessage request, long seed) {
        assertThat(answer(tidemark, request)).as("seed %d: %s", seed, request).isEqualTo(answer(kafka, request));
    }

    private static AlterClientQuotasRequestData change(Random random) {
        Supplier<EntityData> part = () -> {
            String name = pick(random, NAMES, List.of(""));
            return new EntityData()
                    .setEntityType(pick(random, TYPES, List.of("group", "")))
                    .setEntityName(name.equals(DEFAULT) ? null : name);
        };
        Supplier<OpData> op = () -> new OpData()
                .setKey(pick(random, KEYS, List.of("bytes")))
                .setValue(pick(random, RATES, WRONG_RATES))
                .setRemove(random.nextInt(3) == 0);
        return new AlterClientQuotasRequestData()
                .setValidateOnly(random.nextInt(8) == 0)
                .setEntries(some(
                        random,
                        4,
                        () -> new EntryData().setEntity(some(random, 2, part)).setOps(some(random, 2, op))));
    }

    private static DescribeClientQuotasRequestData description(Random random) {
        return new DescribeClientQuotasRequestData()
                .setStrict(random.nextBoolean())
                .setComponents(some(random, 2, () -> {
                    int matchType = pick(random, List.of(0, 1, 2), List.of(3));
                    boolean isNamed = pick(random, List.of(matchType == 0), List.of(matchType != 0));
                    return new ComponentData()
                            .setEntityType(pick(random, TYPES, List.of("ip", "group", "")))
                            .setMatchType((byte) matchType)
                            .setMatch(isNamed ? pick(random, NAMES, List.of("")) : null);
                }));
    }

    private static <T> T pick(Random random, List<T> usual, List<T> odd) {
        List<T> choices = random.nextInt(12) == 0 ? odd : usual;
        return choices.get(random.nextInt(choices.size()));
    }

    private static <T> List<T> some(Random random, int most, Supplier<T> next) {
        return Stream.generate(next)
                .limit(random.nextInt(12) == 0 ? 0 : 1 + random.nextInt(most))
                .toList();
    }

    private static ApiMessage call(RawClient client, ApiMessage request) {
        try {
            return client.call(RawClient.request(request)).data();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns an answer without its order, and without the texts of its errors. */
    private static List<String> answer(RawClient client, ApiMessage request) {
        ApiMessage response = call(client, request);
        if (response instanceof AlterClientQuotasResponseData altered) {
            return sorted(altered.entries().stream()
                    .map(entry -> sorted(entry.entity().stream()) + " " + Errors.forCode(entry.errorCode())));
        }
        DescribeClientQuotasResponseData described = (DescribeClientQuotasResponseData) response;
        return described.errorCode() != 0
                ? List.of(Errors.forCode(described.errorCode()).name())
                : sorted(described.entries().stream()
                        .map(entry -> sorted(entry.entity().stream()) + " " + sorted(entry.values().stream())));
    }

    private static List<String> sorted(Stream<?> parts) {
        return parts.map(Object::toString).sorted().toList();
    }

    private static void removeAll(RawClient kafka) {
        List<OpData> removals = KEYS.stream()
                .map(key -> new OpData().setKey(key).setRemove(true))
                .toList();
        List<EntryData> entries = ((DescribeClientQuotasResponseData) call(kafka, ALL))
                .entries().stream()
                        .map(entry -> new EntryData()
                                .setOps(removals)
                                .setEntity(entry.entity().stream()
                                        .map(part -> new EntityData()
                                                .setEntityType(part.entityType())
                                                .setEntityName(part.entityName()))
                                        .toList()))
                        .toList();
        call(kafka, new AlterClientQuotasRequestData().setEntries(entries));
        ConditionWaiter.until(() -> answer(kafka, ALL), List::isEmpty);
    }
}
