package io.tidemark.api.apply;

import io.tidemark.admin.NewTopic;
import io.tidemark.api.apply.ApplyPlan.Phase;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.json.Confirmations;
import io.tidemark.common.ErrorName;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.wire.ConfigChange;
import io.tidemark.wire.NewTopicData;
import io.tidemark.wire.RiskyChange;
import io.tidemark.wire.TopicChange;
import io.tidemark.wire.TopicConfigChanges;
import io.tidemark.wire.TopicConfigList;
import io.tidemark.wire.TopicData;
import io.tidemark.wire.WireJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Plans the partitions and configs of topics. */
final class TopicPlanner {
    private final ClusterApi api;
    private final ApplyPlan plan;
    private final Set<String> names = new HashSet<>();

    TopicPlanner(ClusterApi api, ApplyPlan plan) {
        this.api = api;
        this.plan = plan;
    }

    /** @param partitions how many the topic has now; 0 if it is missing */
    void add(Entry topic, int partitions) {
        if (!names.add(topic.name().replace('.', '_'))) {
            throw topic.refused("another declared name differs only in '.' and '_'. Rename one.");
        }
        Confirmations.allowedIn(topic.fields()); // a wrong word is refused before it matters
        Optional<Long> wanted = topic.fields().number("partitions", 1, NewTopic.MAX_PARTITIONS);
        Map<String, String> configs = new TreeMap<>();
        topic.map("configs").forEach((name, value) -> {
            if (value.isContainerNode()) {
                throw topic.refused("the config " + ErrorTextShortener.text(name) + " must be a string.");
            }
            configs.put(name, value.asText());
        });
        if (partitions == 0) {
            create(topic, wanted, configs);
            return;
        }
        Optional<Long> growth = wanted.filter(count -> count != partitions);
        if (!configs.isEmpty()) {
            configure(topic, configs, growth.filter(count -> count > partitions));
        }
        growth.ifPresent(count -> grow(topic, partitions, count));
    }

    private void create(Entry topic, Optional<Long> partitions, Map<String, String> configs) {
        // A queue or a subscription would create this topic so that no dead letter expires or is refused.
        boolean isForDeadLetters = DeadLetterNames.isDeadLetterTopic(topic.name());
        if (isForDeadLetters) {
            DeadLetterTopics.CONFIGS.forEach(configs::putIfAbsent);
        }
        Optional<Integer> count =
                partitions.map(Long::intValue).or(() -> isForDeadLetters ? Optional.of(1) : Optional.empty());
        NewTopicData body = NewTopicData.of(topic.name(), count, configs);
        TopicData valid = ClusterApi.read(api.send("POST", "/topics", WireJson.tree(body.asDryRun())), TopicData.class);
        String change =
                "create, partitions " + valid.partitionsCount() + (configs.isEmpty() ? "" : ", configs " + configs);
        plan.add(Phase.TOPIC, topic, change, "POST", "/topics", WireJson.tree(body));
    }

    private void configure(Entry topic, Map<String, String> configs, Optional<Long> growth) {
        Map<String, String> listed = new HashMap<>();
        api.list(topic.path() + "/configs", TopicConfigList.class)
                .forEach(config -> listed.put(config.name(), config.value()));
        TopicConfig before = HttpErrorConverter.valueOf(TopicConfig.ofStored(listed, Map.of()));
        TopicConfig after = HttpErrorConverter.valueOf(before.altered(configs.entrySet().stream()
                .map(config -> TopicConfigChange.set(config.getKey(), config.getValue()))
                .toList()));
        configs.keySet().removeIf(name -> value(before, name).equals(value(after, name)));
        if (growth.isPresent() && after.isCompacted() && !before.isCompacted()) {
            requireNoRecords(topic, growth.get());
        }
        if (!configs.isEmpty()) {
            String change = configs.keySet().stream()
                    .map(name -> name + " " + value(before, name) + " -> " + value(after, name))
                    .collect(Collectors.joining(", "));
            List<ConfigChange> data = ApplyPlan.setting(configs);
            addJudged(
                    topic,
                    change,
                    "POST",
                    topic.path() + "/configs:alter",
                    (validateOnly, allow) -> new TopicConfigChanges(data, validateOnly, allow));
        }
    }

    private void requireNoRecords(Entry topic, long partitions) {
        TopicChange body =
                new TopicChange(Math.toIntExact(partitions), /* validateOnly= */ true, Optional.of(List.of()));
        try {
            api.send("PATCH", topic.path(), WireJson.tree(body));
        } catch (HttpErrorException e) {
            if (e.problem().details().name().equals(Optional.of(ErrorName.CONSENT_NEEDED))) {
                throw topic.refused(ApplyPlan.COMPACTION_WITH_GROWTH);
            }
            throw e;
        }
    }

    private void grow(Entry topic, int partitions, long wanted) {
        if (wanted < partitions) {
            throw topic.refused("it has " + partitions
                    + " partitions, and the number cannot be reduced. Declare that number, or omit it.");
        }
        addJudged(
                topic,
                "partitions " + partitions + " -> " + wanted,
                "PATCH",
                topic.path(),
                (validateOnly, allow) -> new TopicChange(Math.toIntExact(wanted), validateOnly, allow));
    }

    /**
     * The API checks the confirmations now, so that a refusal comes before the first change, and again with the change.
     */
    private void addJudged(
            Entry topic,
            String change,
            String method,
            String path,
            BiFunction<Boolean, Optional<List<RiskyChange>>, Record> body) {
        Optional<List<RiskyChange>> allow =
                Optional.of(Confirmations.allowedIn(topic.fields()).orElse(List.of()));
        api.send(method, path, WireJson.tree(body.apply(true, allow)));
        plan.add(Phase.TOPIC, topic, change, method, path, WireJson.tree(body.apply(false, allow)));
    }

    private static String value(TopicConfig config, String name) {
        return config.described(name).orElseThrow().value();
    }
}
