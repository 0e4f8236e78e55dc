package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the IAM policy that the manual recommends for restores. The bucket also holds the code of the Lambda
 * functions, which this policy must not be able to change.
 */
final class RestorePolicyTest {
    private static final String BUCKET = "arn:aws:s3:::orders-log-1234/";
    private static final String BATCHES = BUCKET + ObjectId.KEY_PREFIX + "*";
    private static final String SEGMENTS = BUCKET + LogSegment.KEY_PREFIX + "*";

    @Test
    void putsOnlyTheObjectsOfTheLog() throws IOException {
        assertThat(resourcesOf("s3:PutObject")).containsExactlyInAnyOrder(BATCHES, SEGMENTS);
    }

    @Test
    void removesOnlyTheDeleteMarkersOfTheLogAndItsTables() throws IOException {
        assertThat(resourcesOf("s3:DeleteObjectVersion"))
                .containsExactlyInAnyOrder(BATCHES, SEGMENTS, BUCKET + "tables/*");
        assertThat(resourcesOf("s3:DeleteObject")).isEmpty();
    }

    private static List<String> resourcesOf(String action) throws IOException {
        String page = Files.readString(Path.of("../docs/reference/recovery.md"));
        return Pattern.compile("(?s)```json\n(.*?)```")
                .matcher(page)
                .results()
                .flatMap(block ->
                        StrictJsonMapper.read(block.group(1)).path("Statement").valueStream())
                .filter(statement ->
                        texts(statement.path("Action")).anyMatch(allowed -> action.matches(allowed.replace("*", ".*"))))
                .flatMap(statement -> texts(statement.path("Resource")))
                .toList();
    }

    private static Stream<String> texts(JsonNode oneOrMany) {
        return (oneOrMany.isArray() ? oneOrMany.valueStream() : Stream.of(oneOrMany)).map(JsonNode::asText);
    }
}
