package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.TableJson;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.table.TableAdmin;
import io.tidemark.table.TableStatus;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.wire.TableErasure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** HTTP operations that show, repair and drop the Iceberg tables of topics. */
final class TableRoutes {
    private static final String NO_RUN = "No run that can erase rows has reported on it. Wait for the next run. On AWS,"
            + " check that tables.s3_key names the package of this release.";

    private final HandlerDependencies service;
    private final TableAdmin tables;
    private final TableJson json;

    TableRoutes(HandlerDependencies service) {
        this.service = service;
        this.tables = service.operations().tableAdmin();
        this.json = new TableJson(service.clusterId());
    }

    Map<String, RouteHandler> byId() {
        return Map.of(
                "listTables", this::list, "getTable", this::get, "dropTable", this::drop, "repairTable", this::repair);
    }

    private ApiReply list(ApiRequest request) {
        String after = request.query().text("page_token").orElse("");
        List<TableStatus> visible = tables.list(topic -> topic.value().compareTo(after) > 0
                && request.permissions().allows(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.value()));
        return ApiReply.json(200, json.list(visible));
    }

    private ApiReply get(ApiRequest request) {
        return ApiReply.json(200, json.table(tables.describe(request.topic()).orElseThrow(() -> noTable(request))));
    }

    private ApiReply drop(ApiRequest request) {
        if (!HttpErrorConverter.valueOf(tables.drop(request.topic()))) {
            throw noTable(request);
        }
        return ApiReply.noContent();
    }

    private ApiReply repair(ApiRequest request) {
        if (!tables.repair(request.topic())) {
            throw noTable(request);
        }
        return ApiReply.noContent();
    }

    /** Stores the request also if the rows stay for now, so that they go once the user has removed the cause. */
    ApiReply erase(ApiRequest request, Bytes key, List<String> origins) {
        // The table of a deleted topic can have letters of other topics too.
        Optional<Topic> topic = origins.isEmpty()
                ? Optional.of(service.topic(request))
                : service.log().topics().describe(request.topic()).toOptional();
        List<Long> ends = topic.map(service::highWatermarksOf).orElse(List.of());
        Optional<StoredTable> table = Optional.empty();
        for (String origin : origins.isEmpty() ? List.of("") : origins) {
            table = tables.erase(request.topic(), topic, key, origin, ends);
        }
        table.map(StoredTable::progress)
                .flatMap(last -> last.obstacle().isEmpty()
                        ? last.error().or(() -> Optional.of(NO_RUN))
                        : last.obstacle().filter(text -> !text.isEmpty()).or(last::error))
                .ifPresent(reason -> {
                    throw new HttpErrorException(HttpErrorConverter.problem(new KafkaErrorDetails(
                            KafkaError.POLICY_VIOLATION, "The table keeps the rows of the key for now. " + reason)));
                });
        return ApiReply.json(200, new TableErasure(table.isPresent()));
    }

    /** If the topic does not exist either, throws that error. */
    private HttpErrorException noTable(ApiRequest request) {
        return new HttpErrorException(new HttpError(
                40407,
                "The topic " + service.topic(request).name() + " has no table. To get one, set the config "
                        + TopicConfig.TABLE_ENABLE + " to true."));
    }
}
