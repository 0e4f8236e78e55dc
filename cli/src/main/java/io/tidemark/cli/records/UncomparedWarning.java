package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Terminal;
import java.util.Locale;

/** Adds up the records that the API could not compare, and names them on standard error. Used by one thread. */
final class UncomparedWarning {
    static final String NAME_THE_MARK =
            " depends on the decimal mark. Add --decimal-mark point for numbers such as 1,200.5,"
                    + " or --decimal-mark comma for 1.200,5.";

    private final ConditionOptions conditions;
    private JsonNode example = MissingNode.getInstance();
    private long count;
    private long printed;
    private boolean isComplete;

    UncomparedWarning(ConditionOptions conditions) {
        this.conditions = conditions;
    }

    /** Fails if the decimal mark would decide about a record of this answer. */
    static void requireDecimalMark(JsonNode answer) {
        JsonNode example = answer.at("/uncompared/example");
        if (answer.path("uncompared").has("needs_decimal_mark")) {
            throw new CommandFailure("Whether " + example.path("value") + " in "
                    + Condition.nameOf(example.path("field").asText())
                    + " matches" + NAME_THE_MARK);
        }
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
        conditions.spec.commandLine().getErr().println(Terminal.safe(text));
    }
}
