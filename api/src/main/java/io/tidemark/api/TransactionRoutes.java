package io.tidemark.api;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.json.TransactionJson;
import io.tidemark.api.route.RouteTable;
import java.util.Map;
import java.util.Optional;

/** HTTP operations that assign producer ids and epochs, and end and list transactions. */
final class TransactionRoutes {
    private static final String TRANSACTIONAL_ID = "transactional_id";

    private final HandlerDependencies service;

    TransactionRoutes(HandlerDependencies service) {
        this.service = service;
    }

    Map<String, RouteHandler> byId() {
        return Map.of(
                "initProducer", this::initProducer,
                "endTransaction", this::endTransaction,
                "listTransactions", this::listTransactions,
                "getTransaction", this::getTransaction);
    }

    private ApiReply initProducer(ApiRequest request) {
        var answer = service.tidemark().initProducer(TransactionJson.readInit(request.text()));
        return ApiReply.json(200, TransactionJson.producer(HttpErrorConverter.valueOf(answer)));
    }

    private ApiReply endTransaction(ApiRequest request) {
        var answer = service.tidemark().endTransaction(TransactionJson.readEnd(id(request), request.text()));
        return ApiReply.json(200, TransactionJson.ended(HttpErrorConverter.valueOf(answer)));
    }

    private ApiReply listTransactions(ApiRequest request) {
        var answer = service.tidemark().transactions(request.query().text("page_token"));
        return ApiReply.json(200, TransactionJson.list(service.clusterId(), HttpErrorConverter.valueOf(answer)));
    }

    private ApiReply getTransaction(ApiRequest request) {
        var answer = service.tidemark().describeTransaction(id(request));
        return ApiReply.json(200, TransactionJson.transaction(service.clusterId(), HttpErrorConverter.valueOf(answer)));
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
