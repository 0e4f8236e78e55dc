package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbstractJsonValidator;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.JsonNodePath;
import com.networknt.schema.Keyword;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.ValidationMessage;
import java.util.Set;

/** One keyword of a JSON Schema. It charges its work to the {@link JsonValidation}, and keeps only its first error. */
final class CountedKeyword extends AbstractJsonValidator {
    private final KeywordCost cost;
    private final Check check;

    interface Check {
        Set<ValidationMessage> run(ExecutionContext run, JsonNode node, JsonNode root, JsonNodePath place);
    }

    CountedKeyword(
            SchemaLocation location,
            JsonNodePath path,
            Keyword keyword,
            JsonNode value,
            KeywordCost cost,
            Check check) {
        super(location, path, keyword, value);
        this.cost = cost;
        this.check = check;
    }

    @Override
    public Set<ValidationMessage> validate(ExecutionContext run, JsonNode node, JsonNode root, JsonNodePath place) {
        JsonValidation validation = (JsonValidation) run;
        validation.enter(cost.steps(node, () -> validation.notesAt(place)));
        try {
            Set<ValidationMessage> errors = check.run(run, node, root, place);
            return errors.isEmpty() ? Set.of() : Set.of(errors.iterator().next());
        } finally {
            validation.leave();
        }
    }
}
