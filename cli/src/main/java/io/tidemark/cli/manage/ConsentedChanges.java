package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.json.Consent;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.common.ErrorName;
import java.util.ArrayList;
import java.util.List;

/** Changes of one topic. The API says which of them need consent, and one question before the first covers them all. */
final class ConsentedChanges {
    private final ApiClient api;
    private final String topic;
    private final List<String> reasons = new ArrayList<>();
    private final List<String> needed = new ArrayList<>();
    private final List<Runnable> changes = new ArrayList<>();

    ConsentedChanges(ApiClient api, String topic) {
        this.api = api;
        this.topic = topic;
    }

    ConsentedChanges configure(ConfigChanges configs, Runnable report) {
        return add("POST", "/configs:alter", configs.body(), report);
    }

    ConsentedChanges add(String method, String route, ObjectNode body, Runnable report) {
        String path = ApiCall.topicPath(topic) + route;
        body.putArray("allow");
        try {
            api.bytes(ApiCall.json(method, path, body.deepCopy().put("validate_only", true))
                    .repeatable());
        } catch (ApiRefusal e) {
            if (!e.body().path("error_name").asText().equals(ErrorName.CONSENT_NEEDED.name())) {
                throw e;
            }
            JsonNode needs = e.body().path("needs");
            reasons.addAll(needs.findValuesAsText("reason"));
            needed.addAll(needs.findValuesAsText("allow"));
            needs.findValuesAsText("allow").stream().distinct().forEach(body.withArray("allow")::add);
        }
        ApiCall call = ApiCall.json(method, path, body);
        changes.add(() -> {
            // After a lost answer, more partitions would be refused the second time.
            api.bytes(method.equals("PATCH") ? call : call.repeatable());
            report.run();
        });
        return this;
    }

    boolean needs(Consent consent) {
        return needed.contains(consent.word());
    }

    void run(Confirmation confirmation) {
        if (!reasons.isEmpty()) {
            confirmation.requireConsent(String.join(" ", reasons), "Change the topic " + topic + "?");
        }
        changes.forEach(Runnable::run);
    }
}
