package io.tidemark.api;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.json.RequestBinder;
import io.tidemark.api.json.TopicReplyJson;
import io.tidemark.api.json.TopicRequestJson;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.table.TableAdmin;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.wire.ConfigValue;
import io.tidemark.wire.TopicConfigChanges;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** HTTP operations that read and change the configs of a topic. */
record TopicConfigRoutes(
        TopicAdmin topics, PartitionOffsetsAndSizeReader partitions, TableAdmin tables, TopicReplyJson resources) {
    private static final String NAME = "name";

    Map<String, RouteHandler> byId() {
        return Map.of(
                "listTopicConfigs", this::list,
                "getTopicConfig", this::get,
                "updateTopicConfig", this::update,
                "resetTopicConfig", this::reset,
                "alterTopicConfigs", this::alter);
    }

    private ApiReply list(ApiRequest request) {
        return ApiReply.json(200, resources.configs(request.topicIn(topics)));
    }

    private ApiReply get(ApiRequest request) {
        Topic topic = request.topicIn(topics);
        String name = request.variable(NAME);
        return topic.config()
                .described(name)
                .map(config -> ApiReply.json(200, resources.config(topic, config)))
                .orElseThrow(() -> new HttpErrorException(
                        new HttpError(40400, "There is no topic config \"" + ErrorTextShortener.text(name) + "\".")));
    }

    private ApiReply update(ApiRequest request) {
        String value = RequestBinder.read(request.text(), ConfigValue.class).value();
        return change(request, List.of(TopicConfigChange.set(request.variable(NAME), value)));
    }

    private ApiReply reset(ApiRequest request) {
        return change(request, List.of(TopicConfigChange.reset(request.variable(NAME))));
    }

    private ApiReply alter(ApiRequest request) {
        TopicConfigChanges alteration = RequestBinder.read(request.text(), TopicConfigChanges.class);
        List<TopicConfigChange> changes = TopicRequestJson.changes(alteration.data());
        Function<Topic, ResultOrError<List<TopicConfigChange>>> judged =
                topic -> topic.config().altered(changes).map(after -> {
                    alteration
                            .allow()
                            .ifPresent(allowed ->
                                    new TopicChangeJudge(tables, partitions, topic, allowed).checkConfigs(after));
                    return changes;
                });

        if (alteration.validateOnly()) {
            request.changesNothing();
            HttpErrorConverter.valueOf(topics.validateConfigs(request.topic(), changes)
                    .then(_ -> topics.describe(request.topic()))
                    .then(judged));
        } else {
            request.describeChange(logged(changes));
            HttpErrorConverter.valueOf(topics.alterConfigs(request.topic(), judged));
        }
        return ApiReply.noContent();
    }

    private ApiReply change(ApiRequest request, List<TopicConfigChange> changes) {
        request.describeChange(logged(changes));
        HttpErrorConverter.valueOf(topics.alterConfigs(request.topic(), changes));
        return ApiReply.noContent();
    }

    /** Describes changes of the configs of a topic or a group for the change log. */
    static Change logged(List<TopicConfigChange> changes) {
        return Change.WITHOUT_FIELDS.withPairs(
                "configs",
                changes,
                TopicConfigChange::name,
                change -> change instanceof TopicConfigChange.Assign set ? set.value() : "DELETE");
    }
}
