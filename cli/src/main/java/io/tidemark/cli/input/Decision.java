package io.tidemark.cli.input;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/**
 * What the first lines of a followed log have settled. Its later lines and files are read the same way, and a doubt
 * about them is only a warning. A file that is read without a doubt must give the same records with its own decision.
 *
 * @param hasZones whether most times of a log have a zone
 * @param hasDatesAlone whether a record has a date without a time of day
 * @param isLog whether its records are lines that can have text between them. Always false up to release 0.12.0.
 */
public record Decision(
        Optional<String> timeField,
        Optional<Boolean> isDayFirst,
        boolean hasZones,
        boolean hasDatesAlone,
        boolean isLog) {
    public ObjectNode encode() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("zones", hasZones)
                .put("dates_alone", hasDatesAlone)
                .put("log", isLog);
        timeField.ifPresent(name -> json.put("time_field", name));
        isDayFirst.ifPresent(order -> json.put("day_first", order));
        return json;
    }

    public static Decision decode(JsonNode json) {
        return new Decision(
                Optional.ofNullable(json.get("time_field")).map(JsonNode::asText),
                Optional.ofNullable(json.get("day_first")).map(JsonNode::asBoolean),
                json.path("zones").asBoolean(),
                json.path("dates_alone").asBoolean(),
                json.path("log").asBoolean());
    }
}
