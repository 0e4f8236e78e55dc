package io.tidemark.api;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.TableJson;
import io.tidemark.table.TableAdmin;
import io.tidemark.table.TableStatus;
import io.tidemark.topic.TopicConfig;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** HTTP operations that show, repair and drop the Iceberg tables of topics. */
record TableRoutes(TableAdmin tables, TopicAdmin topics, TableJson json) {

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

    /** If the topic does not exist either, throws that error. */
    private HttpErrorException noTable(ApiRequest request) {
        return new HttpErrorException(new HttpError(
                40407,
                "The topic " + request.topicIn(topics).name() + " has no table. To get one, set the config "
                        + TopicConfig.TABLE_ENABLE + " to true."));
    }
}
