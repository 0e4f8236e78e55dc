package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.topic.TopicName;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A resource of the HTTP API, such as a topic. Its JSON has the fields {@code kind} and {@code metadata}, as in
 * Confluent's REST v3.
 *
 * @param path the path of its URL
 * @param name its resource name, such as {@code crn:///kafka=tidemark/topic=orders}
 */
public record RestResourcePathAndName(String path, String name) {
    private static final String CLUSTERS = "/v3/clusters";

    /** The room for the kind and the two links of a list. */
    private static final int LIST_FRAME_BYTES = 2_000;

    public static RestResourcePathAndName cluster(String id) {
        return new RestResourcePathAndName(CLUSTERS + "/" + id, "crn:///kafka=" + id);
    }

    public static RestResourcePathAndName topic(String clusterId, TopicName topic) {
        return cluster(clusterId).child("topics", "topic", topic.value());
    }

    public static ObjectNode clusters(ObjectNode only) {
        return listAt(CLUSTERS, "KafkaClusterList", Optional.empty(), List.of(only));
    }

    /** Returns a child resource, such as a topic of a cluster. Percent-encodes {@code id}. */
    public RestResourcePathAndName child(String collection, String kind, String id) {
        String encoded = encode(id);
        return new RestResourcePathAndName(path + "/" + collection + "/" + encoded, name + "/" + kind + "=" + encoded);
    }

    /** Percent-encodes text for the path or the query of a URL. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Returns the JSON object for this resource, with the fields {@code kind} and {@code metadata}. The caller must add
     * all other fields.
     */
    public ObjectNode describe(String kind) {
        ObjectNode json = StrictJsonMapper.object().put("kind", kind);
        json.putObject("metadata").put("self", path).put("resource_name", name);
        return json;
    }

    /** Adds a link to a collection of child resources, such as the partitions of a topic. */
    public void putRelated(ObjectNode json, String collection) {
        putRelated(json, collection, collection);
    }

    /** Adds a link to something below this resource. */
    public void putRelated(ObjectNode json, String field, String below) {
        json.putObject(field).put("related", path + "/" + below);
    }

    /** Adds a link to this resource. */
    public void putLink(ObjectNode json, String field) {
        json.putObject(field).put("related", path);
    }

    /** Returns the only resource of its kind below this one, such as the lag summary of a group. */
    public RestResourcePathAndName part(String kind) {
        return new RestResourcePathAndName(path + "/" + kind, name + "/" + kind);
    }

    /** Returns the JSON for a list of child resources that has only one page. */
    public ObjectNode list(String collection, String kind, List<ObjectNode> members) {
        return list(collection, kind, Optional.empty(), members);
    }

    /**
     * Returns the JSON for a list of child resources, such as the topics of a cluster.
     *
     * @param next the token of the next page; absent on the last page
     */
    public ObjectNode list(String collection, String kind, Optional<String> next, List<ObjectNode> members) {
        return listAt(path + "/" + collection, kind, next, members);
    }

    /**
     * Works like {@link #list}, with as many members as fit into one response. Reads no more of them than needed.
     *
     * @param nameField the field of a member by which they are sorted. The next page's token is that of the last one.
     */
    public ObjectNode page(String collection, String kind, Stream<ObjectNode> members, String nameField) {
        List<ObjectNode> page = new ArrayList<>();
        long sizeBytes = LIST_FRAME_BYTES;
        for (Iterator<ObjectNode> rest = members.iterator(); rest.hasNext(); ) {
            ObjectNode member = rest.next();
            sizeBytes += GatewayResponse.sizeOf(Bytes.wrap(StrictJsonMapper.bytes(member))) + 1;
            if (sizeBytes > HttpLimits.MAX_CARRIED_BYTES && !page.isEmpty()) {
                String last = page.getLast().path(nameField).asText();
                return list(collection, kind, Optional.of(last), page);
            }
            page.add(member);
        }
        return list(collection, kind, Optional.empty(), page);
    }

    private static ObjectNode listAt(String path, String kind, Optional<String> next, List<ObjectNode> members) {
        ObjectNode json = StrictJsonMapper.object().put("kind", kind);
        json.putObject("metadata")
                .put("self", path)
                .put(
                        "next",
                        next.map(token -> path + "?page_token=" + encode(token)).orElse(null));
        json.putArray("data").addAll(members);
        return json;
    }
}
