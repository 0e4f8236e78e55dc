package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The requests that make a cluster match a declaration. Nothing of it is stored: after a failure, a new plan has the
 * requests that are left. Methods throw an {@link HttpErrorException} that names the entry.
 */
public final class ApplyPlan {
    private final ClusterApi api;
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
            return entry.place() + ": " + change;
        }
    }

    private ApplyPlan(ClusterApi api) {
        this.api = api;
    }

    /**
     * Checks the whole declaration, and changes nothing.
     *
     * @param refusal says why the cluster would not call a function
     */
    public static ApplyPlan of(JsonNode declaration, ClusterApi api, Function<String, Optional<String>> refusal) {
        ApplyPlan plan = new ApplyPlan(api);
        List<Entry> topics = Entry.topicsOf(declaration);
        TopicPlanner topicPlanner = new TopicPlanner(api, plan);
        ReaderPlanner readers = new ReaderPlanner(api, plan, new GroupPlanner(api, plan, topics), refusal);
        for (Entry topic : topics) {
            topic.naming(() -> {
                int partitions = api.find(topic.path()).path("partitions_count").asInt();
                topicPlanner.add(topic, partitions);
                readers.add(topic, partitions);
            });
        }
        plan.steps.sort(Comparator.comparing(Step::phase));
        return plan;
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

    /** Returns a body that has these configs in a field. */
    static ObjectNode withConfigs(String field, Map<String, String> configs) {
        ObjectNode body = StrictJsonMapper.object();
        ArrayNode list = body.putArray(field);
        configs.forEach((name, value) -> list.addObject().put("name", name).put("value", value));
        return body;
    }
}
