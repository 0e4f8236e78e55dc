package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.cli.client.Terminal;
import java.util.Locale;

/** Adds up the records that the API could not compare, and names them on standard error. Used by one thread. */
final class UncomparedWarning {
    private final ConditionOptions conditions;
    private JsonNode example = MissingNode.getInstance();
    private long count;
    private long printed;
    private boolean isComplete;

    UncomparedWarning(ConditionOptions conditions) {
        this.conditions = conditions;
    }

    /** A read that follows has no end. It warns when it has caught up, and again whenever the count has doubled. */
    void add(JsonNode answer) {
        example = count == 0 ? answer.at("/uncompared/example") : example;
        count += answer.at("/uncompared/count").asLong();
        isComplete = !answer.has("next_page_token");
        if (answer.path("caught_up").asBoolean() && count >= 2 * printed) {
            print();
        }
    }

    void print() {
        if (count == printed) {
            return;
        }
        printed = count;
        String text = String.format(
                Locale.ROOT,
                "tidemark: %,d %s left out%s, because a value could not be compared, such as %s in %s.",
                count,
                count == 1 ? "record was" : "records were",
                isComplete ? "" : " so far",
                example.path("value"),
                Condition.nameOf(example.path("field").asText()));
        if (conditions.decimalMark.isEmpty()
                && example.path("expected").asText().equals("number")) {
            text += " For numbers such as 1,200 add --decimal-mark point, and for 800,50 --decimal-mark comma.";
        }
        conditions.spec.commandLine().getErr().println(Terminal.safe(text));
    }
}
