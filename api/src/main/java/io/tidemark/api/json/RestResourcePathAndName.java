package io.tidemark.api.json;

import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.topic.TopicName;
import io.tidemark.wire.ListMetadata;
import io.tidemark.wire.Metadata;
import io.tidemark.wire.Related;
import io.tidemark.wire.WireJson;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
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

    /** The bytes reserved for the kind and the two links of a list. */
    private static final int LIST_FRAME_BYTES = 2_000;

    public static RestResourcePathAndName cluster(String id) {
        return new RestResourcePathAndName(CLUSTERS + "/" + id, "crn:///kafka=" + id);
    }

    public static RestResourcePathAndName topic(String clusterId, TopicName topic) {
        return cluster(clusterId).child("topics", "topic", topic.value());
    }

    public static ListMetadata clusters() {
        return new ListMetadata(CLUSTERS, null);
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

    /** Returns the field {@code metadata} of this resource. */
    public Metadata metadata() {
        return new Metadata(path, name);
    }

    /** Returns a link to something below this resource. */
    public Related related(String below) {
        return new Related(path + "/" + below);
    }

    /** Returns a link to this resource. */
    public Related link() {
        return new Related(path);
    }

    /** Returns the only resource of its kind below this one, such as the lag summary of a group. */
    public RestResourcePathAndName part(String kind) {
        return new RestResourcePathAndName(path + "/" + kind, name + "/" + kind);
    }

    /** Returns the links of a list of child resources that has only one page. */
    public ListMetadata list(String collection) {
        return list(collection, Optional.empty());
    }

    /**
     * Returns the links of a list of child resources, such as the topics of a cluster.
     *
     * @param next the token of the next page; absent on the last page
     */
    public ListMetadata list(String collection, Optional<String> next) {
        String self = path + "/" + collection;
        return new ListMetadata(
                self, next.map(token -> self + "?page_token=" + encode(token)).orElse(null));
    }

    /**
     * Returns as many members of a list as fit into one response. Reads no more of them than needed.
     *
     * @param nameOf gives the name by which the members are sorted. The next page's token is that of the last one.
     * @param listOf creates the response from its links and its members
     */
    public <T extends Record, L> L page(
            String collection,
            Stream<T> members,
            Function<T, String> nameOf,
            BiFunction<ListMetadata, List<T>, L> listOf) {
        List<T> page = new ArrayList<>();
        long sizeBytes = LIST_FRAME_BYTES;
        for (Iterator<T> rest = members.iterator(); rest.hasNext(); ) {
            T member = rest.next();
            sizeBytes += GatewayResponse.sizeOf(Bytes.wrap(StrictJsonMapper.bytes(WireJson.tree(member)))) + 1;
            if (sizeBytes > HttpLimits.MAX_CARRIED_BYTES && !page.isEmpty()) {
                return listOf.apply(list(collection, Optional.of(nameOf.apply(page.getLast()))), page);
            }
            page.add(member);
        }
        return listOf.apply(list(collection), page);
    }
}
