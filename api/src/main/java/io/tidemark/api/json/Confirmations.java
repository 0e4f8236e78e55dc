package io.tidemark.api.json;

import io.tidemark.api.http.ErrorDetails;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.wire.ProblemData.RequiredConfirmation;
import io.tidemark.wire.RiskyChange;
import io.tidemark.wire.WireJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the confirmations in a list {@code allow}, and builds the error for those that are missing. */
public final class Confirmations {
    private Confirmations() {}

    /** Returns empty if the object has no such list. An empty list confirms nothing. */
    public static Optional<List<RiskyChange>> allowedIn(JsonFieldReader object) {
        if (object.value("allow").isEmpty()) {
            return Optional.empty();
        }
        Map<String, RiskyChange> words = WireJson.constantsByWord(RiskyChange.class);
        return Optional.of(object.list("allow", words.size()).stream()
                .map(word -> object.wordIn("allow", word, words))
                .toList());
    }

    /** Returns the error for a request that lacks these confirmations. */
    public static HttpErrorException refusal(List<RequiredConfirmation> unconfirmed) {
        String message = unconfirmed.stream().map(RequiredConfirmation::reason).collect(Collectors.joining(" "))
                + " To confirm, add "
                + unconfirmed.stream()
                        .map(required -> required.allow().word())
                        .distinct()
                        .collect(Collectors.joining(" and "))
                + " to the list \"allow\".";
        return new HttpErrorException(new HttpError(40002, message, ErrorDetails.ofNeeds(unconfirmed)));
    }
}
