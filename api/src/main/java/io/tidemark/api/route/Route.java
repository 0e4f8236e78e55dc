package io.tidemark.api.route;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One operation of the HTTP API.
 *
 * @param method the HTTP method in upper case
 * @param function the Lambda function that answers the requests; absent if only a server has this route
 * @param operationId the name of the operation in the API description
 * @param permission what the caller needs on a server with logins
 * @param queryParameters the query parameters; any other one is an error, unless a trait says otherwise
 * @param consumes the allowed types of the request body; empty if there is no body
 * @param produces the possible types of the answer, beginning with the default; errors are JSON, except in OTLP
 * @param traits how the requests differ from usual ones
 */
public record Route(
        String method,
        PathTemplate path,
        Optional<HttpLambdaFunction> function,
        String operationId,
        RequiredPermission permission,
        List<String> queryParameters,
        List<MediaType> consumes,
        List<MediaType> produces,
        Set<Trait> traits) {

    /** A way in which the requests of a route differ from usual ones. */
    public enum Trait {
        /** The query, the media types and a slash at the end of the path are ignored. */
        LENIENT,
        /** Unknown query parameters, the media types and a slash at the end of the path are ignored. */
        TOLERANT,
        /** The reply needs no store and never waits. */
        INSTANT,
        /** The reply often has some megabytes. */
        LARGE,
        /** The reply has the media type of the request, and an error has the form that OTLP defines. */
        OTLP
    }

    public Route {
        queryParameters = List.copyOf(queryParameters);
        consumes = List.copyOf(consumes);
        produces = List.copyOf(produces);
        traits = Set.copyOf(traits);
    }

    /** Returns a route of both hosts that takes no query and no body, and answers with JSON. */
    static Route onBothHosts(
            String method,
            String path,
            HttpLambdaFunction function,
            String operationId,
            RequiredPermission permission) {
        return new Route(
                method,
                new PathTemplate(path),
                Optional.of(function),
                operationId,
                permission,
                List.of(),
                List.of(),
                List.of(MediaType.JSON),
                Set.of());
    }

    /** Returns a route that only a server has. */
    static Route serverOnly(String method, String path, String operationId, RequiredPermission permission) {
        return new Route(
                method,
                new PathTemplate(path),
                Optional.empty(),
                operationId,
                permission,
                List.of(),
                List.of(),
                List.of(MediaType.JSON),
                Set.of());
    }

    Route query(String... names) {
        return new Route(method, path, function, operationId, permission, List.of(names), consumes, produces, traits);
    }

    Route body(MediaType... types) {
        return new Route(
                method, path, function, operationId, permission, queryParameters, List.of(types), produces, traits);
    }

    Route answers(MediaType... types) {
        return new Route(
                method, path, function, operationId, permission, queryParameters, consumes, List.of(types), traits);
    }

    Route with(Trait... all) {
        return new Route(
                method, path, function, operationId, permission, queryParameters, consumes, produces, Set.of(all));
    }

    public boolean isServerOnly() {
        return function.isEmpty();
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }
}
