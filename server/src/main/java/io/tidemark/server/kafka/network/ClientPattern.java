package io.tidemark.server.kafka.network;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.tidemark.schemas.record.RegexSize;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/** A regular expression from a client, whose size is checked before it is compiled. */
public final class ClientPattern {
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

    /** Returns a test of whether a whole text matches. */
    public Predicate<String> compile() {
        return Pattern.compile(text)::matches;
    }
}
