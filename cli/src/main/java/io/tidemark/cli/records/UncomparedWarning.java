package io.tidemark.cli.records;

import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Terminal;
import io.tidemark.client.page.UncomparedSum;
import io.tidemark.wire.ReadProgress;
import java.util.Locale;

/** Counts the records that the API could not parse or compare, and names them on standard error. Used by one thread. */
final class UncomparedWarning {
    static final String INCOMPLETE = "The results may be incomplete.";

    private final ConditionOptions conditions;
    private UncomparedSum sum = UncomparedSum.NONE;
    private long printed;
    private boolean isComplete;

    UncomparedWarning(ConditionOptions conditions) {
        this.conditions = conditions;
    }

    /**
     * Fails if a record that might count was in no format.
     *
     * @param outcome a sentence that says what this means for the command
     */
    static void requireParsed(UncomparedSum sum, String outcome) {
        if (sum.hasUnparsed()) {
            throw new CommandFailure("Some text could not be parsed. " + outcome
                    + " Specify the text's format with --parse, such as --parse json or --parse '<_> <level>"
                    + " <message>'. To skip such text, list the formats to use, followed by --parse none.");
        }
    }

    void requireParsed(String outcome) {
        requireParsed(sum, outcome);
    }

    /** A read that follows has no end. It warns when it has caught up, and again whenever the count has doubled. */
    void add(ReadProgress response) {
        sum = sum.plus(response);
        isComplete = response.nextPageToken().isEmpty();
        if (response.caughtUp() && sum.count() >= 2 * printed) {
            print();
        }
    }

    void print() {
        if (sum.count() == printed) {
            return;
        }
        printed = sum.count();
        String value = sum.quotedValue();
        String cause = sum.hasUnparsed()
                ? "a value could not be parsed or compared. At least one is text that might match,"
                        + " but is not in any format of --parse, such as " + value
                : "a value could not be compared, such as " + value + " in "
                        + Condition.nameOf(sum.example().field());
        String text = String.format(
                Locale.ROOT,
                "tidemark: %,d %s left out%s, because %s.",
                printed,
                printed == 1 ? "record was" : "records were",
                isComplete ? "" : " so far",
                cause);
        conditions.spec.commandLine().getErr().println(Terminal.safe(text));
    }
}
