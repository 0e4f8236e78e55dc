package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.RegistryClient;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.wire.TableData;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Says what stays when a topic or its records are deleted, in one sentence for each thing. */
final class TopicLeftovers {
    /** The pattern of a filter that matches each record without a value. */
    static final String TOMBSTONES = "{\"value\":[{\"exists\":false}]}";

    private TopicLeftovers() {}

    /** Call this before the deletion, which takes the subscriptions and queues along. */
    static List<String> of(String topic, ApiClient api, RegistryClient registry) {
        Supplier<Stream<String>> ofSubscriptions = () -> api.subscriptions(topic).stream()
                .map(found -> DeadLetterNames.forSubscription(topic, found.subscriptionName()));
        Supplier<Stream<String>> ofQueues = () -> QueuesCommand.read(api, Optional.of(topic)).stream()
                .flatMap(queue -> Stream.ofNullable(queue.deadLetterTopic()));
        return Stream.of(
                        table(topic, api),
                        deadLetters(topic, api, "subscriptions", ofSubscriptions),
                        deadLetters(topic, api, "queues", ofQueues),
                        subjects(topic, registry))
                .flatMap(List::stream)
                .toList();
    }

    static List<String> table(String topic, ApiClient api) {
        return unlessRefused(
                "Its Iceberg table is kept, if it has one.",
                () -> api.find(ApiCall.topicPath(topic) + "/table", TableData.class).stream()
                        .filter(table -> !table.state().is(TableData.State.DROPPING))
                        .map(_ -> "Its Iceberg table is kept, with all rows. `tidemark tables drop " + topic
                                + "` deletes it.")
                        .toList());
    }

    private static List<String> deadLetters(
            String topic, ApiClient api, String owners, Supplier<Stream<String>> names) {
        return unlessRefused(
                "The dead letters of its " + owners + " are kept, if it has any.",
                () -> names.get()
                        .distinct()
                        .filter(deadLetters -> !deadLetters.equals(topic) && api.exists(ApiCall.topicPath(deadLetters)))
                        .map(deadLetters -> "The dead-letter topic " + deadLetters + " is kept.")
                        .toList());
    }

    /** A function that never gets the tombstone keeps its own copy of the records. */
    static List<String> filtersAgainstTombstones(String topic, ApiClient api) {
        return unlessRefused(
                "A subscription with filters receives the tombstone only if one of its patterns matches.",
                () -> api.subscriptions(topic).stream()
                        .filter(found -> found.replay().isEmpty()
                                && !found.filters().isEmpty()
                                && found.filters().stream()
                                        .map(Object::toString)
                                        .noneMatch(TOMBSTONES::equals))
                        .map(found -> "The subscription " + found.subscriptionName()
                                + " has filters that may exclude the tombstone."
                                + " If its function must receive it, first add the pattern " + TOMBSTONES + " to them.")
                        .toList());
    }

    private static List<String> subjects(String topic, RegistryClient registry) {
        return unlessRefused(
                "Its schemas are kept, if it has any.",
                () -> Stream.of(topic + "-key", topic + "-value")
                        .filter(subject -> !registry.versions(subject, false).isEmpty())
                        .map(subject -> "The subject " + subject + " is kept, with its schemas.")
                        .toList());
    }

    /** A user who may delete a topic need not have the right to see what belongs to it. */
    static List<String> unlessRefused(String otherwise, Supplier<List<String>> sentences) {
        try {
            return sentences.get();
        } catch (ApiRefusal _) {
            return List.of(otherwise);
        }
    }
}
