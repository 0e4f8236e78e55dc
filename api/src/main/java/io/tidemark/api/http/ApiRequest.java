package io.tidemark.api.http;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.common.Bytes;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP request whose path and method match a route.
 *
 * @param path the variable parts of the path, such as the topic name, by variable name
 * @param headers values by case-insensitive header name
 */
public record ApiRequest(
        Map<String, String> path,
        QueryParameters query,
        Map<String, String> headers,
        Bytes body,
        MediaType answerType,
        FunctionInvocation invocation) {

    /**
     * Returns the topic name in the path.
     *
     * @throws HttpErrorException 400 INVALID_TOPIC_EXCEPTION if it is not a valid topic name
     */
    public TopicName topic() {
        return HttpErrorConverter.valueOf(TopicName.parse(variable("topic_name")));
    }

    public TopicPartition partition() {
        String id = variable("partition_id");
        int number = NumberParser.parse(id, Integer.MIN_VALUE, Integer.MAX_VALUE)
                .orElseThrow(() -> HttpErrorException.badRequest(
                        "The partition id \"" + ErrorTextShortener.text(id) + "\" is not a 32-bit whole number."))
                .intValue();
        return new TopicPartition(topic(), number);
    }

    public PermissionChecker permissions() {
        return new PermissionChecker(invocation.context().caller());
    }

    /** Tells the change log what the path does not say. Call this before the write, whose reply can get lost. */
    public void describeChange(Change details) {
        invocation.setChanges(List.of(details));
    }

    /** Tells the change log that this request needs no line, although its route usually changes something. */
    public void changesNothing() {
        invocation.setChanges(List.of());
    }

    public String variable(String name) {
        return Optional.ofNullable(path.get(name))
                .orElseThrow(() -> new IllegalArgumentException("the path has no " + name));
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    /**
     * Returns the value of a numeric header; absent if the header is missing.
     *
     * @throws HttpErrorException 400 if the value is not a whole number from {@code min} to {@code max}
     */
    public Optional<Long> numberHeader(String name, long min, long max) {
        return header(name)
                .map(value -> NumberParser.parse(value, min, max)
                        .orElseThrow(() -> HttpErrorException.badRequest(
                                "The header " + name + " is \"" + ErrorTextShortener.text(value)
                                        + "\", but must be a whole number from " + min + " to " + max + ".")));
    }

    /**
     * Returns the body as text.
     *
     * @throws HttpErrorException 400 if the body is not valid UTF-8
     */
    public String text() {
        return StrictUtf8Codec.decode(body.toByteArray())
                .orElseThrow(() -> HttpErrorException.badRequest("The body is not valid UTF-8."));
    }

    /**
     * Returns the topic that the path names.
     *
     * @throws HttpErrorException if the topic does not exist
     */
    public Topic topicIn(TopicAdmin topics) {
        return HttpErrorConverter.valueOf(topics.describe(topic()));
    }
}
