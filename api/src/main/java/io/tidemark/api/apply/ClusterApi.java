package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.api.http.HttpErrorException;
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

    /** Returns the entries of all pages. */
    default List<JsonNode> list(String path) {
        return pages(path).stream()
                .flatMap(page -> page.path("data").valueStream())
                .toList();
    }

    default List<JsonNode> pages(String path) {
        List<JsonNode> pages = new ArrayList<>();
        for (Optional<String> query = Optional.of(""); query.isPresent(); ) {
            JsonNode page = get(path + query.get());
            pages.add(page);
            query = Optional.ofNullable(page.at("/metadata/next").textValue())
                    .map(link -> link.substring(link.indexOf('?')));
        }
        return pages;
    }
}
