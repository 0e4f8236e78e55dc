package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.AbstractKeywordValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.path.NodePath;

/** One keyword of a JSON Schema. It charges its work to the {@link JsonValidation}, and keeps only its first error. */
final class CountedKeyword extends AbstractKeywordValidator {
    private final KeywordCost cost;
    private final Check check;

    interface Check {
        void run(ExecutionContext run, JsonNode node, JsonNode root, NodePath path);
    }

    CountedKeyword(SchemaLocation location, Keyword keyword, JsonNode value, KeywordCost cost, Check check) {
        super(keyword, value, location);
        this.cost = cost;
        this.check = check;
    }

    @Override
    public void validate(ExecutionContext run, JsonNode node, JsonNode root, NodePath path) {
        JsonValidation validation = (JsonValidation) run;
        validation.enter(cost.steps(node, () -> validation.notesAt(path)));
        try {
            int kept = run.getErrors().size() + 1;
            check.run(run, node, root, path);
            while (run.getErrors().size() > kept) {
                run.getErrors().removeLast();
            }
        } finally {
            validation.leave();
        }
    }
}
