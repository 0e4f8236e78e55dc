package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.common.ErrorName;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.ProblemData;
import io.tidemark.wire.RiskyChange;
import io.tidemark.wire.TopicChange;
import io.tidemark.wire.TopicConfigChanges;
import io.tidemark.wire.WireJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A set of changes to one topic. Each change is first validated by the API, which reports whether it requires
 * confirmation. The user then confirms all of them at once, before the first one is applied.
 */
final class ConfirmedChanges {
    private final ApiClient api;
    private final String topic;
    private final List<String> reasons = new ArrayList<>();
    private final List<OpenEnum<RiskyChange>> neededConfirmations = new ArrayList<>();
    private final List<Runnable> changes = new ArrayList<>();

    ConfirmedChanges(ApiClient api, String topic) {
        this.api = api;
        this.topic = topic;
    }

    /** Creates the call for one change. */
    private interface Change {
        ApiCall call(boolean validateOnly, List<OpenEnum<RiskyChange>> allow);
    }

    ConfirmedChanges configure(ConfigChanges configs, Runnable onApplied) {
        String path = ApiCall.topicPath(topic) + "/configs:alter";
        return add(
                (validateOnly, allow) -> ApiCall.json(
                                "POST",
                                path,
                                allowing(allow, new TopicConfigChanges(configs.data(), validateOnly, Optional.empty())))
                        .repeatable(),
                onApplied);
    }

    /** The call is not repeatable: after a lost response, the same number of partitions would be rejected. */
    ConfirmedChanges grow(int partitions, Runnable onApplied) {
        String path = ApiCall.topicPath(topic);
        return add(
                (validateOnly, allow) -> ApiCall.json(
                        "PATCH", path, allowing(allow, new TopicChange(partitions, validateOnly, Optional.empty()))),
                onApplied);
    }

    /** Adds the list to the JSON, because the record cannot hold a risk that only a newer API knows. */
    private static JsonNode allowing(List<OpenEnum<RiskyChange>> allow, Record request) {
        ObjectNode json = WireJson.tree(request);
        ArrayNode words = json.putArray("allow");
        allow.forEach(risk -> words.add(risk.word()));
        return json;
    }

    private ConfirmedChanges add(Change change, Runnable onApplied) {
        List<OpenEnum<RiskyChange>> allowed = new ArrayList<>();
        try {
            api.bytes(change.call(/* validateOnly= */ true, List.of()).repeatable());
        } catch (ApiRefusal e) {
            if (!e.is(ErrorName.CONSENT_NEEDED)) {
                throw e;
            }
            e.body().needs().forEach(need -> reasons.add(need.reason()));
            e.body().needs().stream()
                    .map(ProblemData.RequiredConfirmation::allow)
                    .distinct()
                    .forEach(allowed::add);
        }
        neededConfirmations.addAll(allowed);
        changes.add(() -> {
            api.bytes(change.call(/* validateOnly= */ false, allowed));
            onApplied.run();
        });
        return this;
    }

    boolean needs(RiskyChange risk) {
        return neededConfirmations.contains(OpenEnum.of(risk));
    }

    void run(Confirmation confirmation) {
        if (!reasons.isEmpty()) {
            confirmation.requireConfirmation(String.join(" ", reasons), "Change the topic " + topic + "?");
        }
        changes.forEach(Runnable::run);
    }
}
