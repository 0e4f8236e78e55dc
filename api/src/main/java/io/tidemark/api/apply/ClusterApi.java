package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.wire.ResourceList;
import io.tidemark.wire.WireJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The routes below one cluster. Each method throws {@link HttpErrorException} for an error. */
@FunctionalInterface
public interface ClusterApi {
    /** Returns the answer. A missing node stands for no body. */
    JsonNode send(String method, String path, JsonNode body);

    default JsonNode get(String path) {
        return send("GET", path, MissingNode.getInstance());
    }

    /** Returns a missing node for status 404. */
    default JsonNode find(String path) {
        try {
            return get(path);
        } catch (HttpErrorException e) {
            if (e.problem().status() == 404) {
                return MissingNode.getInstance();
            }
            throw e;
        }
    }

    /** Returns empty for status 404. */
    default <T extends Record> Optional<T> find(String path, Class<T> type) {
        JsonNode found = find(path);
        return found.isMissingNode() ? Optional.empty() : Optional.of(read(found, type));
    }

    /** Returns the entries of all pages. */
    default <T, L extends Record & ResourceList<T>> List<T> list(String path, Class<L> pageType) {
        return pages(path, pageType).stream()
                .flatMap(page -> page.data().stream())
                .toList();
    }

    default <L extends Record & ResourceList<?>> List<L> pages(String path, Class<L> pageType) {
        List<L> pages = new ArrayList<>();
        for (Optional<String> query = Optional.of(""); query.isPresent(); ) {
            L page = read(get(path + query.get()), pageType);
            pages.add(page);
            query = page.metadata().nextQuery();
        }
        return pages;
    }

    static <T extends Record> T read(JsonNode response, Class<T> type) {
        return WireJson.read(response, type)
                .orElseThrow(() ->
                        new HttpErrorException(new HttpError(502, "The API's response has an unexpected format.")));
    }
}
