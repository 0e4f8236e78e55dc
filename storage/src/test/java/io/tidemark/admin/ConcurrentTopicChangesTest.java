package io.tidemark.admin;

import static io.tidemark.admin.TopicAdminEnvironment.given;
import static io.tidemark.admin.TopicAdminEnvironment.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Creates and deletes a topic concurrently, with many random orders of the store calls. In the end, at most one topic
 * with this name may exist.
 */
@Exhaustive
final class ConcurrentTopicChangesTest {
    private static final int SCHEDULES = SeededTestRunner.size(50, 400);
    private static final int STOP_ONE_IN = 40;
    private static final TopicName NAME = new TopicName("a.b");

    private final List<Topic> created = new ArrayList<>();
    private final List<Topic> deleted = new ArrayList<>();
    private final List<KafkaError> refusals = new ArrayList<>();

    @Test
    void concurrentCreationsWithTheSameNameCreateOneTopic() throws InterruptedException {
        for (long seed : seeds()) {
            TopicAdminEnvironment env = new TopicAdminEnvironment(seed);
            StoreCallScheduler scheduler = scheduler(env, seed, 0);
            scheduler.run(List.of(
                    create(env, scheduler, "a.b"), create(env, scheduler, "a.b"), create(env, scheduler, "a.b")));

            assertThat(created).as("seed " + seed).hasSize(1);
            assertThat(env.stored("a.b")).as("seed " + seed).contains(created.get(0));
            assertThat(refusals)
                    .as("seed " + seed)
                    .containsExactly(KafkaError.TOPIC_ALREADY_EXISTS, KafkaError.TOPIC_ALREADY_EXISTS);
        }
    }

    @Test
    void oneConcurrentCreationFailsIfNamesDifferOnlyInDotVersusUnderscore() throws InterruptedException {
        for (long seed : seeds()) {
            TopicAdminEnvironment env = new TopicAdminEnvironment(seed);
            StoreCallScheduler scheduler = scheduler(env, seed, 0);
            scheduler.run(List.of(create(env, scheduler, "a.b"), create(env, scheduler, "a_b")));

            assertThat(created).as("seed " + seed).hasSize(1);
            assertThat(refusals).as("seed " + seed).containsExactly(KafkaError.INVALID_TOPIC_EXCEPTION);
        }
    }

    @Test
    void concurrentCreationsAndDeletionsLeaveConsistentState() throws InterruptedException {
        for (long seed : seeds()) {
            TopicAdminEnvironment env = new TopicAdminEnvironment(seed);
            Topic first = given(env.topics().create(request("a.b", 2)));
            StoreCallScheduler scheduler = scheduler(env, seed, 0);
            scheduler.run(List.of(
                    delete(env, scheduler),
                    create(env, scheduler, "a.b"),
                    delete(env, scheduler),
                    create(env, scheduler, "a.b")));

            Set<TopicId> alive = ids(created);
            alive.add(first.id());
            assertThat(alive).as("seed " + seed).containsAll(ids(deleted));
            alive.removeAll(ids(deleted));
            assertThat(env.stored("a.b").map(Topic::id).stream())
                    .as("seed " + seed)
                    .containsExactlyElementsOf(alive);
            assertThat(env.stored("a.b").filter(Topic::deleting))
                    .as("seed " + seed)
                    .isEmpty();
            for (Topic topic : deleted) {
                assertThat(env.heads(topic)).as("seed " + seed).isZero();
                assertThat(env.purgeEntry(topic.id())).as("seed " + seed).isPresent();
            }
        }
    }

    @Test
    void topicCanBeRecreatedAfterConcurrentRequestsCrash() throws InterruptedException {
        for (long seed : seeds()) {
            TopicAdminEnvironment env = new TopicAdminEnvironment(seed);
            given(env.topics().create(request("a.b", 2)));
            StoreCallScheduler scheduler = scheduler(env, seed, STOP_ONE_IN);
            scheduler.run(List.of(
                    delete(env, scheduler),
                    create(env, scheduler, "a.b"),
                    delete(env, scheduler),
                    create(env, scheduler, "a_b"),
                    create(env, scheduler, "a.b")));

            env.topics().delete(NAME);
            env.topics().delete(new TopicName("a_b"));
            assertThat(env.stored("a.b")).as("seed " + seed).isEmpty();
            given(env.topics().create(request("a.b", 2)));
            env.assertConsistent("a.b", "seed " + seed);
        }
    }

    private List<Long> seeds() {
        return new Random(SeededTestRunner.firstSeed(1))
                .longs(SCHEDULES)
                .boxed()
                .toList();
    }

    private static StoreCallScheduler scheduler(TopicAdminEnvironment env, long seed, int stopOneIn) {
        return new StoreCallScheduler(seed, stopOneIn, () -> env.assertConsistent("a.b", "seed " + seed));
    }

    private Runnable create(TopicAdminEnvironment env, StoreCallScheduler scheduler, String name) {
        clear();
        TopicAdmin topics = env.topics(scheduler.newOperation());
        return () -> keep(topics.create(request(name, 2)), created);
    }

    private Runnable delete(TopicAdminEnvironment env, StoreCallScheduler scheduler) {
        clear();
        TopicAdmin topics = env.topics(scheduler.newOperation());
        return () -> keep(topics.delete(NAME), deleted);
    }

    /** Clears the recorded results. Call this before repeating a test with the next random seed. */
    private synchronized void clear() {
        created.clear();
        deleted.clear();
        refusals.clear();
    }

    private synchronized void keep(ResultOrError<Topic> answer, List<Topic> given) {
        if (answer instanceof ResultOrError.Success<Topic> topic) {
            given.add(topic.value());
        } else {
            refusals.add(((ResultOrError.Failure<Topic>) answer).details().error());
        }
    }

    private static Set<TopicId> ids(List<Topic> topics) {
        Set<TopicId> ids = new HashSet<>();
        topics.forEach(topic -> ids.add(topic.id()));
        return ids;
    }
}
