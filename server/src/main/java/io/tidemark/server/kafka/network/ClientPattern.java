package io.tidemark.server.kafka.network;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.schemas.record.RegexSize;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/** A regular expression from a client, whose size is checked before it is compiled. */
public final class ClientPattern {
    /** A larger pattern is compiled only by a request that may be long. So few of them are in memory. */
    private static final int SMALL_BYTES = 256 << 10;

    private final String text;
    private final RegexSize size;

    private ClientPattern(String text, RegexSize size) {
        this.text = text;
        this.size = size;
    }

    /** @throws InvalidRegularExpression if the pattern is invalid or too large */
    public static ClientPattern of(String text) {
        try {
            return new ClientPattern(text, RegexSize.of(text));
        } catch (PatternSyntaxException e) {
            // This is the message of Kafka's coordinator.
            throw new InvalidRegularExpression("SubscribedTopicRegex `" + text + "` is not a valid regular expression: "
                    + e.getDescription() + ".");
        } catch (IllegalArgumentException e) {
            throw new InvalidRegularExpression(e.getMessage());
        }
    }

    /** Returns about how much memory the compiled pattern needs during a match. */
    public long sizeBytes() {
        return size.sizeBytes();
    }

    /** Returns a test of whether a whole text matches. Both keep to the {@link CpuBudget} of the request. */
    public Predicate<String> compile() {
        checkBudget();
        if (sizeBytes() > SMALL_BYTES) {
            CpuBudget.requirePermit();
        }
        Pattern compiled = Pattern.compile(text);
        return name -> {
            checkBudget();
            return compiled.matches(name);
        };
    }

    private static void checkBudget() {
        CpuBudget.check("Use a simpler regular expression.");
    }
}
