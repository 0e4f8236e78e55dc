package io.tidemark.server.kafka;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/** Looks into Kafka responses of any type. */
final class KafkaResponses {
    /** The fields that tell what was allowed. Ids, addresses, times and messages differ between two clusters. */
    private static final Pattern COMPARED = Pattern.compile(
            "(.*E|e)rrorCode|(.*A|a)uthorizedOperations|name|topic|topicName|resourceName|groupId|transactionalId|key|user|principal"
                    + "|operation|permissionType|mechanism|iterations|numPartitions|offset|startOffset|lag|committedOffset|baseOffset|lastStableOffset|lowWatermark");

    /** These lists differ for reasons other than permissions. */
    private static final Set<String> IGNORED =
            Set.of("configs", "apiKeys", "supportedFeatures", "finalizedFeatures", "listeners");

    private KafkaResponses() {}

    /** Returns all fields that the version has. Records are in Base64. */
    static JsonNode json(AbstractResponse response, int version) {
        Class<?> type = response.data().getClass();
        try {
            return (JsonNode) Class.forName(type.getName() + "JsonConverter")
                    .getMethod("write", type, short.class)
                    .invoke(null, response.data(), (short) version);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Kafka has no JSON converter for " + type, e);
        }
    }

    /** Returns the errors at all levels of the response. */
    static Set<Errors> errors(AbstractResponse response, int version) {
        JsonNode json = json(response, version);
        return Stream.of("errorCode", "partitionErrorCode")
                .flatMap(field -> json.findValues(field).stream())
                .map(code -> Errors.forCode(code.shortValue()))
                .filter(error -> error != Errors.NONE)
                .collect(Collectors.toSet());
    }

    /** Returns the names, errors, offsets and authorized operations of a response, with sorted lists. */
    static String outline(AbstractResponse response, int version) {
        // Tidemark keeps transactions and queues in no topic.
        return text(json(response, version), /* isComplete= */ false)
                .replace("(resourceName=__transaction_state) ", "")
                .replace("(resourceName=__share_group_state) ", "")
                // A broker leaves a partition out of a ShareFetch while it loads its state.
                .replace("(((acknowledgeErrorCode=0 errorCode=0))) ", "");
    }

    /** Returns all fields of a response, with sorted lists. */
    static String complete(AbstractResponse response, int version) {
        return text(json(response, version), /* isComplete= */ true);
    }

    private static String text(JsonNode node, boolean isComplete) {
        List<String> parts = new ArrayList<>();
        if (node.isArray()) {
            node.forEach(element ->
                    parts.add(element.isValueNode() && isComplete ? element.asText() : text(element, isComplete)));
        }
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            JsonNode value = field.getValue();
            if (value.isContainerNode() && (isComplete || !IGNORED.contains(field.getKey()))) {
                parts.add(text(value, isComplete));
            } else if (value.isValueNode()
                    && (isComplete || COMPARED.matcher(field.getKey()).matches())) {
                parts.add(field.getKey() + "=" + (value.isNull() ? "" : value.asText()));
            }
        }
        String joined = parts.stream().filter(part -> !part.isEmpty()).sorted().collect(Collectors.joining(" "));
        return joined.isEmpty() ? "" : "(" + joined + ")";
    }
}
