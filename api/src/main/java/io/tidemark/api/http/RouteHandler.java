package io.tidemark.api.http;

/** Handles the requests of one route, such as "create a topic". */
@FunctionalInterface
public interface RouteHandler {

    /**
     * Handles a request and returns its response.
     *
     * @throws HttpErrorException if the client must get an error
     */
    ApiReply answer(ApiRequest request);
}
