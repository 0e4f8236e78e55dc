package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.common.ErrorName;
import io.tidemark.wire.Consent;
import io.tidemark.wire.ProblemData;
import io.tidemark.wire.TopicChange;
import io.tidemark.wire.TopicConfigChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Changes of one topic. The API says which of them need consent, and one question before the first covers them all. */
final class ConsentedChanges {
    private final ApiClient api;
    private final String topic;
    private final List<String> reasons = new ArrayList<>();
    private final List<Consent> needed = new ArrayList<>();
    private final List<Runnable> changes = new ArrayList<>();

    ConsentedChanges(ApiClient api, String topic) {
        this.api = api;
        this.topic = topic;
    }

    /** Creates the call for one change. */
    private interface Change {
        ApiCall call(boolean validateOnly, Optional<List<Consent>> allow);
    }

    ConsentedChanges configure(ConfigChanges configs, Runnable report) {
        String path = ApiCall.topicPath(topic) + "/configs:alter";
        return add(
                (validateOnly, allow) -> ApiCall.json(
                                "POST", path, new TopicConfigChanges(configs.data(), validateOnly, allow))
                        .repeatable(),
                report);
    }

    /** The call is not repeatable: after a lost response, the same number of partitions would be rejected. */
    ConsentedChanges grow(int partitions, Runnable report) {
        String path = ApiCall.topicPath(topic);
        return add(
                (validateOnly, allow) -> ApiCall.json("PATCH", path, new TopicChange(partitions, validateOnly, allow)),
                report);
    }

    private ConsentedChanges add(Change change, Runnable report) {
        List<Consent> allowed = new ArrayList<>();
        try {
            api.bytes(change.call(/* validateOnly= */ true, Optional.of(List.of()))
                    .repeatable());
        } catch (ApiRefusal e) {
            if (!e.is(ErrorName.CONSENT_NEEDED)) {
                throw e;
            }
            e.body().needs().forEach(need -> reasons.add(need.reason()));
            e.body().needs().stream().map(ProblemData.Need::allow).distinct().forEach(allowed::add);
        }
        needed.addAll(allowed);
        changes.add(() -> {
            api.bytes(change.call(/* validateOnly= */ false, Optional.of(allowed)));
            report.run();
        });
        return this;
    }

    boolean needs(Consent consent) {
        return needed.contains(consent);
    }

    void run(Confirmation confirmation) {
        if (!reasons.isEmpty()) {
            confirmation.requireConsent(String.join(" ", reasons), "Change the topic " + topic + "?");
        }
        changes.forEach(Runnable::run);
    }
}
