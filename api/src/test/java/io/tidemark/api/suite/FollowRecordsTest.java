package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a read that follows a topic waits. */
abstract class FollowRecordsTest {
    private static final String FOLLOW = TOPICS + "/orders/records?follow=true";
    private static final int PARTITIONS = 3;

    private final TestEnvironment env = new TestEnvironment(1);
    private final StoreUsageCounter usage = new StoreUsageCounter();
    private final TestProcess tidemark = new TestProcess(
            new MeteredObjectStore(env.objects(), usage), new MeteredItemStore(env.items(), usage), env.environment());

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(tidemark, env.clock());

    private String token = "";

    @BeforeEach
    void createTopic() {
        env.create("orders", PARTITIONS, Map.of());
        append("old");
    }

    @Test
    void onlyAnAnswerThatHasCaughtUpWithoutRecordsAdvisesAPause() {
        assertThat(next("").path("retry_after_ms").asLong(-1)).isZero();
        assertThat(next("").path("retry_after_ms").asLong()).isBetween(1_000L, 1_250L);
        env.passes(Duration.ofMinutes(1));
        assertThat(next("").path("retry_after_ms").asLong()).isBetween(5_000L, 6_250L);
        assertThat(api.get(TOPICS + "/orders/records").json().has("retry_after_ms"))
                .isFalse();
    }

    @Test
    void idleFollowerThatPausesAsAdvisedAsksAboutElevenTimesAMinute() {
        next("");
        env.passes(Duration.ofMinutes(1));
        Instant end = env.now().plus(Duration.ofMinutes(10));
        StoreUsage before = usage.reading();
        int requests = 0;

        for (; env.now().isBefore(end) && requests < 1_000; requests++) {
            env.passes(Duration.ofMillis(next("").path("retry_after_ms").asLong()));
        }

        StoreUsage used = usage.reading().minus(before);
        assertThat(requests).isBetween(96, 120);
        assertThat(used.itemReads().readUnits()).as("the topic and each head").isEqualTo(requests * (1L + PARTITIONS));
        assertThat(used.objectReads().gets()).isZero();
    }

    @Test
    void waitWithoutRecordsCountsAsThePauseAndReadsAtMostTwice() {
        next("");
        env.passes(Duration.ofMinutes(1));
        StoreUsage before = usage.reading();

        JsonNode page = next("&max_wait_ms=300");

        assertThat(page.path("caught_up").booleanValue()).isTrue();
        assertThat(page.path("retry_after_ms").asLong()).isBetween(4_700L, 5_950L);
        assertThat(usage.reading().minus(before).itemReads().readUnits()).isLessThanOrEqualTo(2 * (1 + PARTITIONS));
    }

    @Test
    @Exhaustive
    void waitGoesOnAfterARecordThatDoesNotMatchAndEndsWithOneThatDoes() {
        next("&search=wanted");
        long before = usage.reading().itemReads().gets();
        CompletableFuture<JsonNode> waiting =
                CompletableFuture.supplyAsync(() -> next("&search=wanted&max_wait_ms=20000"));
        awaitReads(before + 1 + PARTITIONS);

        append("other");
        awaitReads(before + 2 * (1 + PARTITIONS));
        append("wanted");

        assertThat(waiting.join().path("data"))
                .extracting(record -> record.path("offset").asInt())
                .containsExactly(2);
    }

    @Test
    void deletedOffsetsEndAWait() {
        next("");
        append("deleted");
        env.deleteBefore(new TopicPartition(new TopicName("orders"), 0), 2);

        assertThat(next("&max_wait_ms=20000").path("lost")).hasSize(1);
    }

    @Test
    void binaryAnswerAdvisesAPauseToo() {
        InMemoryApiClient.ApiResponse response = api.send(
                "POST",
                TOPICS + "/orders/records:read",
                Map.of("content-type", "application/json", "accept", "application/octet-stream"),
                "{\"follow\":true,\"page_token\":\"latest\",\"max_wait_ms\":1}");

        assertThat(BinaryRangePages.decode(response.body())
                        .orElseThrow()
                        .progress()
                        .utf8())
                .containsPattern("\"retry_after_ms\":\\d{3,4}\\b");
    }

    private void awaitReads(long reads) {
        ConditionWaiter.until(() -> usage.reading().itemReads().gets(), gets -> gets >= reads);
    }

    private JsonNode next(String more) {
        JsonNode page = api.get(FOLLOW + more + "&page_token=" + token).json();
        token = page.required("next_page_token").asText();
        return page;
    }

    private void append(String value) {
        AwkwardRecords.append(tidemark, "orders", value);
    }
}
