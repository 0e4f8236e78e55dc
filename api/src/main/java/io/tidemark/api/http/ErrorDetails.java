package io.tidemark.api.http;

import io.tidemark.common.ErrorName;
import io.tidemark.wire.ProblemData;
import java.util.List;
import java.util.Optional;

/** The optional fields of an error, as {@link ProblemData} describes them. */
public record ErrorDetails(
        Optional<ErrorName> name,
        Optional<String> field,
        List<ProblemData.RequiredConfirmation> needs,
        Optional<String> reason,
        Optional<String> value) {
    public static final ErrorDetails NONE =
            new ErrorDetails(Optional.empty(), Optional.empty(), List.of(), Optional.empty(), Optional.empty());

    public static ErrorDetails of(ErrorName name) {
        return NONE.withName(name);
    }

    static ErrorDetails ofField(ErrorName name, String field, Optional<String> value) {
        return new ErrorDetails(Optional.of(name), Optional.of(field), List.of(), Optional.empty(), value);
    }

    public static ErrorDetails ofNeeds(List<ProblemData.RequiredConfirmation> needs) {
        return new ErrorDetails(
                Optional.of(ErrorName.CONSENT_NEEDED), Optional.empty(), needs, Optional.empty(), Optional.empty());
    }

    ErrorDetails withName(ErrorName newName) {
        return new ErrorDetails(Optional.of(newName), field, needs, reason, value);
    }

    ErrorDetails withReason(String invalidField, String whyInvalid) {
        return new ErrorDetails(name, Optional.of(invalidField), needs, Optional.of(whyInvalid), value);
    }
}
