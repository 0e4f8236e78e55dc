package io.tidemark.admin;

import static io.tidemark.admin.TopicAdminEnvironment.error;
import static io.tidemark.admin.TopicAdminEnvironment.given;
import static io.tidemark.admin.TopicAdminEnvironment.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.KafkaError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.PendingTopicPurge.Cause;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TopicAdminTest {
    private static final TopicName ORDERS = new TopicName("orders");

    private final TopicAdminEnvironment env = new TopicAdminEnvironment(1);
    private final TopicAdmin topics = env.topics();

    @Test
    void describeReturnsTopicAsItWasCreated() {
        Topic created = given(topics.create(new NewTopic("orders", Optional.of(3), Map.of("retention.ms", " 5"))));

        assertThat(created.name()).isEqualTo(ORDERS);
        assertThat(created.partitionCount()).isEqualTo(3);
        assertThat(created.config().overrides()).isEqualTo(Map.of("retention.ms", " 5"));
        assertThat(created.createdAt()).isEqualTo(TopicAdminEnvironment.START);
        assertThat(given(topics.describe(ORDERS))).isEqualTo(created);
    }

    @Test
    void createdTopicHasEmptyPartitionsAndNoPendingCleanup() {
        Topic created = given(topics.create(request("orders", 3)));

        PartitionHead empty = PartitionHead.empty(
                TopicAdminEnvironment.START.minusSeconds(300).toEpochMilli());
        for (int i = 0; i < 3; i++) {
            assertThat(env.items().get(PartitionHead.key(created.partition(i)))).contains(empty.encode());
        }
        assertThat(env.purgeEntries()).isEmpty();
    }

    @Test
    void createTopicWithoutPartitionCountCreatesOnePartition() {
        assertThat(given(topics.create(new NewTopic("a", Optional.empty(), Map.of())))
                        .partitionCount())
                .isEqualTo(1);
        assertThat(given(topics.create(request("b", -1))).partitionCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 31, 32, 33, NewTopic.MAX_PARTITIONS - 1, NewTopic.MAX_PARTITIONS})
    void createTopicWithValidPartitionCountSucceeds(int count) {
        Topic created = given(topics.create(request("orders", count)));

        assertThat(created.partitionCount()).isEqualTo(count);
        assertThat(env.heads(created)).isEqualTo(count);
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -2, 0, NewTopic.MAX_PARTITIONS + 1, Integer.MAX_VALUE})
    void createTopicWithInvalidPartitionCountIsRefused(int count) {
        assertThat(error(topics.create(request("orders", count)))).isEqualTo(KafkaError.INVALID_PARTITIONS);
        assertThat(env.stored("orders")).isEmpty();
        assertThat(env.purgeEntries()).isEmpty();
    }

    @Test
    void topicCreationChecksErrorsInTheSameOrderAsKafka() {
        NewTopic invalidNameCountAndConfig = new NewTopic("or ders", Optional.of(0), Map.of("nope", "1"));
        NewTopic invalidCountAndConfig = new NewTopic("orders", Optional.of(0), Map.of("nope", "1"));

        assertThat(error(topics.create(invalidNameCountAndConfig))).isEqualTo(KafkaError.INVALID_TOPIC_EXCEPTION);
        assertThat(error(topics.create(invalidCountAndConfig))).isEqualTo(KafkaError.INVALID_CONFIG);
        given(topics.create(request("orders", 1)));
        assertThat(error(topics.create(invalidCountAndConfig))).isEqualTo(KafkaError.TOPIC_ALREADY_EXISTS);
    }

    @Test
    void createTopicWithExistingNameIsRefused() {
        Topic first = given(topics.create(request("orders", 1)));

        assertThat(error(topics.create(request("orders", 2)))).isEqualTo(KafkaError.TOPIC_ALREADY_EXISTS);
        assertThat(given(topics.describe(ORDERS))).isEqualTo(first);
    }

    @Test
    void topicNamesDifferingOnlyInDotOrUnderscoreCollide() {
        given(topics.create(request("a.b", 1)));

        assertThat(error(topics.create(request("a_b", 1)))).isEqualTo(KafkaError.INVALID_TOPIC_EXCEPTION);
        assertThat(error(topics.describe(new TopicName("a_b")))).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(topics.delete(new TopicName("a_b")))).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(given(topics.describe(new TopicName("a.b"))).name().value()).isEqualTo("a.b");
    }

    @Test
    void requestsForAnUnknownTopicAreRefused() {
        assertThat(error(topics.describe(ORDERS))).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(topics.delete(ORDERS))).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(topics.alterConfigs(ORDERS, List.of()))).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(env.purgeEntries()).isEmpty();
    }

    @Test
    void deleteTopicRemovesAllPartitionHeadsAndSchedulesCleanup() {
        Topic created = given(topics.create(request("orders", 3)));
        env.passes(Duration.ofMillis(7));

        assertThat(given(topics.delete(ORDERS))).isEqualTo(created);

        assertThat(env.stored("orders")).isEmpty();
        assertThat(env.heads(created)).isZero();
        assertThat(env.purgeEntries())
                .containsExactly(new PendingTopicPurge(
                        created.id(), ORDERS, 3, Cause.DELETING, TopicAdminEnvironment.START.plusMillis(7)));
        assertThat(error(topics.delete(ORDERS))).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void recreatedTopicHasANewId() {
        Topic first = given(topics.create(request("orders", 2)));
        given(topics.delete(ORDERS));

        Topic second = given(topics.create(request("orders", 1)));

        assertThat(second.id()).isNotEqualTo(first.id());
        assertThat(env.heads(first)).isZero();
        assertThat(env.heads(second)).isEqualTo(1);
    }

    @Test
    void deletionByIdDoesNotDeleteANewTopicWithTheSameName() {
        Topic first = given(topics.create(request("orders", 1)));
        TopicAdmin otherProcess = env.topics();
        given(otherProcess.delete(ORDERS));
        Topic second = given(otherProcess.create(request("orders", 1)));

        assertThat(error(topics.delete(first.id()))).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        assertThat(env.heads(second)).isEqualTo(1);

        assertThat(given(topics.delete(second.id()))).isEqualTo(second);
    }

    @Test
    void partlyDeletedTopicIsHiddenButItsDeletionCanBeFinished() {
        Topic created = given(topics.create(request("orders", 2)));
        markDeleting(ORDERS);

        assertThat(error(topics.describe(ORDERS))).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(topics.list(Optional.empty()).topics()).isEmpty();
        assertThat(error(topics.alterConfigs(ORDERS, List.of()))).isEqualTo(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(given(topics.delete(ORDERS)).id()).isEqualTo(created.id());
        assertThat(env.heads(created)).isZero();
    }

    @Test
    void createTopicFinishesDeletingAnOldTopicWhoseNameCollides() {
        Topic old = given(topics.create(request("a.b", 2)));
        markDeleting(old.name());

        Topic created = given(topics.create(request("a_b", 1)));

        assertThat(env.heads(old)).isZero();
        assertThat(env.stored("a_b")).contains(created);
        assertThat(env.purgeEntries()).extracting(PendingTopicPurge::topic).containsExactly(old.id());
    }

    @Test
    void listingTopicsPageByPageReturnsAllTopicsInOrder() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < UncachedTopicReader.PAGE_SIZE + 1; i++) {
            names.add(String.format("t%04d", i));
            given(topics.create(request(names.get(i), 1)));
            if (i < UncachedTopicReader.PAGE_SIZE - 1) {
                continue;
            }
            assertThat(listed()).isEqualTo(names);
        }
        assertThat(topics.list(Optional.empty()).topics()).hasSize(UncachedTopicReader.PAGE_SIZE);
    }

    @Test
    void storedTopicInNewerFormatVersionIsRejected() {
        given(topics.create(request("orders", 1)));
        env.items()
                .update(
                        TopicItem.key(ORDERS),
                        ItemUpdate.builder()
                                .set(AttributePath.of("v"), ItemValue.of(3))
                                .build());

        assertThatThrownBy(() -> topics.describe(ORDERS))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("topic orders has layout version 3");
        assertThatThrownBy(() -> topics.create(request("orders", 1))).isInstanceOf(UnreadableItemException.class);
        assertThatThrownBy(() -> topics.delete(ORDERS)).isInstanceOf(UnreadableItemException.class);
    }

    @Test
    void createTopicWithoutConfigsUsesTheDefaults() {
        assertThat(given(topics.create(request("orders", 1))).config()).isEqualTo(TopicConfig.DEFAULTS);
    }

    private List<String> listed() {
        List<String> names = new ArrayList<>();
        Optional<String> after = Optional.empty();
        do {
            TopicListPage page = topics.list(after);
            page.topics().forEach(topic -> names.add(topic.name().value()));
            after = page.next();
        } while (after.isPresent());
        return names;
    }

    private void markDeleting(TopicName name) {
        env.items()
                .update(
                        TopicItem.key(name),
                        ItemUpdate.builder()
                                .set(TopicItem.DELETING, ItemValue.of(1))
                                .build());
    }
}
