package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.json.Consent;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.common.ErrorName;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the seeks of groups, subscriptions and queues share: the dry run, the consent and the report. A mixin. */
final class SeekOptions {
    @Option(names = "--dry-run", description = "only print what would be skipped and read again")
    boolean dryRun;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Mixin
    ZoneOption times = new ZoneOption();

    /** Returns the body of a seek to this time. The word "latest" is itself the consent to skip all records. */
    ObjectNode bodyFor(String typed) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("timestamp", SeekTarget.of(typed, times));
        return typed.matches(TypedOffset.END_WORDS) ? allowed(body) : body;
    }

    private static ObjectNode allowed(ObjectNode body) {
        body.putArray("allow").add(Consent.SKIP_RECORDS.word());
        return body;
    }

    /** The request names no distance, so it can be repeated. */
    void run(ApiClient api, String path, ObjectNode body, String noun, Listing listing) {
        JsonNode answer;
        try {
            answer = api.json(ApiCall.json("POST", path, body.put("validate_only", dryRun))
                    .repeatable());
        } catch (ApiRefusal e) {
            if (!e.body().path("error_name").asText().equals(ErrorName.CONSENT_NEEDED.name())) {
                throw e;
            }
            confirmation.requireConsent(e.body().at("/needs/0/reason").asText(), "Move the " + noun + "?");
            answer = api.json(ApiCall.json("POST", path, allowed(body)).repeatable());
        }
        List<JsonNode> moves = answer.path(answer.has("moves") ? "moves" : "data")
                .valueStream()
                .toList();
        listing.print(moves, "topic_name", "partition_id", "offset", "previous_offset", "skipped", "read_again");
        listing.summarize((dryRun
                        ? "The %s would skip %s and read %s again. Nothing was changed."
                        : "The %s skips %s and reads %s again.")
                .formatted(noun, count(moves, "skipped"), count(moves, "read_again")));
    }

    private static String count(List<JsonNode> moves, String field) {
        return PartitionRange.count(
                moves.stream().mapToLong(move -> move.path(field).asLong()).sum());
    }
}
