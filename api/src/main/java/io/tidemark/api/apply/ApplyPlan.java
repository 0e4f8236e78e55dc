package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.wire.ConfigChange;
import io.tidemark.wire.TopicData;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The requests that make a cluster match a declaration. Nothing of it is stored: after a failure, a new plan has the
 * requests that are left. Methods throw an {@link HttpErrorException} that names the entry.
 */
public final class ApplyPlan {
    /**
     * The API judges more partitions by the configs that a topic has already. So a caller that also turns compaction on
     * must refuse that itself, if the API asks for a confirmation, which means that the topic has records.
     */
    public static final String COMPACTION_WITH_GROWTH =
            "A compacted topic cannot get more partitions if it has records."
                    + " Change cleanup.policy in a separate apply.";

    private static final int REQUESTS_AT_ONCE = 16;

    private final ClusterApi api;
    private final ClusterView view;
    private final List<Entry> topics;
    private final List<Step> steps = new ArrayList<>();

    /** In this order, an old entry gives up its function before a new one gets it. */
    enum Phase {
        PAUSE,
        TOPIC,
        CHANGE,
        CREATE,
        RESUME
    }

    private record Step(Phase phase, Entry entry, String change, String method, String path, JsonNode body) {
        String line() {
            return entry.displayName() + ": " + change;
        }
    }

    private ApplyPlan(ClusterApi api, ClusterView view, List<Entry> topics) {
        this.api = api;
        this.view = view;
        this.topics = topics;
    }

    /**
     * Checks the whole declaration, and changes nothing.
     *
     * @param refusal says why the cluster would not call a function
     * @param threads for reading side by side
     */
    public static ApplyPlan of(
            JsonNode declaration,
            ClusterApi api,
            Function<String, Optional<String>> refusal,
            Clock clock,
            Executor threads) {
        ApplyPlan plan = new ApplyPlan(api, new ClusterView(api), Entry.topicsOf(declaration));
        Map<String, ObjectNode> groups = GroupPlanner.declaredIn(plan.topics);
        Function<ApplyPlan, ReaderPlanner> newReaders = target ->
                new ReaderPlanner(plan.view, target, new GroupPlanner(plan.view, target, groups), refusal, clock);
        plan.readAhead(newReaders, threads);
        TopicPlanner topicPlanner = new TopicPlanner(plan.view, plan);
        ReaderPlanner readers = newReaders.apply(plan);
        for (Entry topic : plan.topics) {
            topic.naming(() -> {
                topicPlanner.add(topic, plan.partitionsOf(topic));
                readers.add(topic, plan.partitionsOf(topic), topic.subscriptions(), topic.queues());
            });
        }
        plan.steps.sort(Comparator.comparing(Step::phase));
        return plan;
    }

    /** Plans each entry alone, side by side, and drops these drafts. The view then has the answers for the real plan. */
    private void readAhead(Function<ApplyPlan, ReaderPlanner> newReaders, Executor threads) {
        List<Consumer<ApplyPlan>> drafts = new ArrayList<>();
        topics.forEach(topic -> drafts.add(draft -> new TopicPlanner(view, draft).add(topic, partitionsOf(topic))));
        for (Entry topic : topics) {
            topic.subscriptions()
                    .forEach(entry -> drafts.add(draft ->
                            newReaders.apply(draft).add(topic, partitionsOf(topic), List.of(entry), List.of())));
            topic.queues()
                    .forEach(entry -> drafts.add(draft ->
                            newReaders.apply(draft).add(topic, partitionsOf(topic), List.of(), List.of(entry))));
        }
        try {
            ParallelTaskRunner.map(threads, REQUESTS_AT_ONCE, drafts, draft -> {
                draft.accept(new ApplyPlan(view, view, topics));
                return draft;
            });
        } catch (HttpErrorException _) {
            // The real plan meets the errors in the order of the entries.
        }
    }

    private int partitionsOf(Entry topic) {
        return view.find(topic.path(), TopicData.class)
                .map(TopicData::partitionsCount)
                .orElse(0);
    }

    /**
     * Returns lines about what the declared topics have, and is neither declared nor a default. An error ends the search,
     * and becomes the last line.
     */
    public List<String> leftovers(Executor threads) {
        LeftoverFinder finder = new LeftoverFinder(view, GroupPlanner.declaredIn(topics));
        List<Entry> existing =
                topics.stream().filter(topic -> partitionsOf(topic) > 0).toList();
        List<Supplier<List<String>>> searches = existing.stream()
                .flatMap(topic -> finder.searches(topic).stream())
                .toList();
        Queue<String> errors = new ConcurrentLinkedQueue<>();
        List<List<String>> found = ParallelTaskRunner.map(threads, REQUESTS_AT_ONCE, searches, search -> {
            try {
                return errors.isEmpty() ? search.get() : List.of();
            } catch (HttpErrorException e) {
                errors.add("The search for undeclared resources is incomplete: "
                        + e.problem().message());
                return List.of();
            }
        });
        return Stream.concat(
                        found.stream().flatMap(List::stream), errors.stream().limit(1))
                .toList();
    }

    void add(Phase phase, Entry entry, String change, String method, String path, JsonNode body) {
        steps.add(new Step(phase, entry, change, method, path, body));
    }

    /** Returns a line for each request. */
    public List<String> changes() {
        return steps.stream().map(Step::line).toList();
    }

    /** Sends the requests until one fails, and reports the line of each that has succeeded. */
    public void run(Consumer<String> done) {
        for (Step step : steps) {
            step.entry().naming(() -> api.send(step.method(), step.path(), step.body()));
            done.accept(step.line());
        }
    }

    /** Returns the changes that set these configs. */
    static List<ConfigChange> setting(Map<String, String> configs) {
        return configs.entrySet().stream()
                .map(config -> ConfigChange.set(config.getKey(), config.getValue()))
                .toList();
    }
}
