package io.tidemark.api.http;

import io.tidemark.api.route.PathTemplate;
import io.tidemark.api.route.RouteTable;
import io.tidemark.wire.ProblemData;
import java.util.Map;

/** The errors of the Iceberg catalog. Its clients read only the field {@code error}, and choose an exception by its type. */
public final class IcebergErrors {
    public static final HttpError NO_TABLE = new HttpError(
            40407,
            "The table does not exist, or you are not allowed to see it."
                    + " A new table appears in the namespace tidemark after the next run has created it.");

    public static final HttpError NO_NAMESPACE =
            new HttpError(40412, "There is no such namespace. All tables are in the namespace tidemark.");

    static final HttpError READ_ONLY = new HttpError(
            40302,
            "This catalog is read-only, and does not issue tokens."
                    + " To change a table, write to its topic, or use the command tidemark tables.");

    private static final Map<HttpError, String> TYPES = Map.of(
            NO_TABLE,
            "NoSuchTableException",
            NO_NAMESPACE,
            "NoSuchNamespaceException",
            READ_ONLY,
            "ForbiddenException");

    private IcebergErrors() {}

    static boolean isCatalog(String path) {
        return path.startsWith(RouteTable.ICEBERG + "/");
    }

    /** Returns the reply for an error at any path, which may be percent-encoded. Below /iceberg, it has that field. */
    public static ApiReply toReply(String path, HttpError problem) {
        String decoded = PathTemplate.segmentsOf(path)
                .map(parts -> String.join("/", parts))
                .orElse(path);
        if (!(decoded + "/").startsWith("/iceberg/")) {
            return problem.toReply();
        }
        String type = problem.status() == 401 ? "NotAuthorizedException" : "RESTException";
        ProblemData.IcebergError error =
                new ProblemData.IcebergError(problem.message(), TYPES.getOrDefault(problem, type), problem.status());
        return ApiReply.json(problem.status(), problem.toProblem().with(error)).with(problem.headers());
    }
}
