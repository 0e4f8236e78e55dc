package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.TransactionJson;
import io.tidemark.api.route.RouteTable;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** HTTP operations that assign producer ids and epochs, and end and list transactions. */
record TransactionRoutes(TransactionCoordinator transactions, String clusterId) {
    private static final String TRANSACTIONAL_ID = "transactional_id";

    Map<String, RouteHandler> byId() {
        return Map.of(
                "initProducer", this::initProducer,
                "endTransaction", this::endTransaction,
                "listTransactions", this::listTransactions,
                "getTransaction", this::getTransaction);
    }

    private ApiReply initProducer(ApiRequest request) {
        var parameters = TransactionJson.readInit(request.text());
        PermissionChecker permissions = request.permissions();
        if (parameters.transactionalId().isPresent()) {
            permissions.require(
                    AclOperation.WRITE,
                    ResourceType.TRANSACTIONAL_ID,
                    parameters.transactionalId().get());
        } else if (!permissions.caller().permissions().allowsAny(AclOperation.WRITE, ResourceType.TOPIC)) {
            permissions.require(AclOperation.IDEMPOTENT_WRITE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
        }
        var answer = transactions.initProducer(parameters);
        return ApiReply.json(200, TransactionJson.producer(HttpErrorConverter.valueOf(answer)));
    }

    private ApiReply endTransaction(ApiRequest request) {
        String id = id(request);
        request.permissions().require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
        var answer = transactions.endTransaction(TransactionJson.readEnd(id, request.text()));
        return ApiReply.json(200, TransactionJson.ended(HttpErrorConverter.valueOf(answer)));
    }

    private ApiReply listTransactions(ApiRequest request) {
        PermissionChecker permissions = request.permissions();
        VisiblePage<TransactionDescription> page = VisiblePage.read(
                request.query().text("page_token"),
                this::page,
                each -> permissions.allows(
                        AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, each.transactionalId()),
                TransactionDescription::transactionalId);
        List<TransactionDescription> visible = page.entries().stream()
                .map(each -> withVisibleTopics(each, permissions))
                .toList();
        return ApiReply.json(
                200, TransactionJson.list(clusterId, new TransactionDescription.Page(visible, page.next())));
    }

    private VisiblePage<TransactionDescription> page(Optional<String> token) {
        TransactionDescription.Page page = HttpErrorConverter.valueOf(transactions.list(token));
        return new VisiblePage<>(page.transactions(), page.next());
    }

    private ApiReply getTransaction(ApiRequest request) {
        String id = id(request);
        request.permissions().require(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id);
        var answer = transactions.describe(id).map(found -> withVisibleTopics(found, request.permissions()));
        return ApiReply.json(200, TransactionJson.transaction(clusterId, HttpErrorConverter.valueOf(answer)));
    }

    private static TransactionDescription withVisibleTopics(TransactionDescription all, PermissionChecker permissions) {
        return new TransactionDescription(
                all.transactionalId(),
                all.state(),
                all.producer(),
                all.timeout(),
                all.startedAt(),
                all.partitions().stream()
                        .filter(partition ->
                                permissions.maySeeTopic(partition.topic().value()))
                        .toList());
    }

    /**
     * Returns the transactional id from the URL path or the query string. An id with a slash must be in the query
     * string, because API Gateway cannot route it in a path. The path must then have "-" instead of the id.
     */
    private static String id(ApiRequest request) {
        String inPath = request.variable(TRANSACTIONAL_ID);
        Optional<String> inQuery = request.query().text(TRANSACTIONAL_ID);
        if (inQuery.isPresent() && !inPath.equals(RouteTable.ID_IN_QUERY_PLACEHOLDER)) {
            throw HttpErrorException.badRequest("The transactional id is given twice. If it is in the query, put "
                    + RouteTable.ID_IN_QUERY_PLACEHOLDER + " in the path instead of the id.");
        }
        return inQuery.orElse(inPath);
    }
}
