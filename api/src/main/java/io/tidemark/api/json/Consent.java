package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.ErrorName;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A kind of change that a request, or a declared topic, agrees to in its list {@code allow}. */
public enum Consent {
    LOWER_RETENTION,
    OTHER_CLEANUP_POLICY,
    MORE_PARTITIONS,
    SKIP_RECORDS;

    /** Why a change needs a consent. */
    public record Need(Consent consent, String reason) {}

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns empty if the object has no such list. An empty list agrees to nothing. */
    public static Optional<Set<Consent>> allowedIn(JsonFieldReader object) {
        return object.value("allow")
                .map(present -> object.list("allow", values().length).stream()
                        .map(word -> Arrays.stream(values())
                                .filter(consent -> consent.word().equals(word.textValue()))
                                .findFirst()
                                .orElseThrow(() -> object.invalid(
                                        "allow",
                                        Arrays.stream(values())
                                                .map(Consent::word)
                                                .collect(Collectors.joining(", ", "can only have ", "")))))
                        .collect(Collectors.toSet()));
    }

    /** Returns the error for a request that lacks these consents. */
    public static HttpErrorException refusal(List<Need> open) {
        ArrayNode json = StrictJsonMapper.object().arrayNode();
        for (Need need : open) {
            json.addObject().put("allow", need.consent().word()).put("reason", need.reason());
        }
        String message = open.stream().map(Need::reason).collect(Collectors.joining(" ")) + " To agree, add "
                + open.stream().map(need -> need.consent().word()).distinct().collect(Collectors.joining(" and "))
                + " to the list allow.";
        Map<String, ?> fields = Map.of("error_name", ErrorName.CONSENT_NEEDED.name(), "needs", json);
        return new HttpErrorException(new HttpError(40002, message, Optional.empty(), Map.of(), fields));
    }
}
