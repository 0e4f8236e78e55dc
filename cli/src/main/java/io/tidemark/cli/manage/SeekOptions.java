package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.common.ErrorName;
import io.tidemark.wire.Move;
import io.tidemark.wire.RiskyChange;
import io.tidemark.wire.Seek;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A picocli mixin with the dry run, the confirmation and the report that the seek commands of groups, subscriptions and
 * queues have in common.
 */
final class SeekOptions {
    private static final List<RiskyChange> SKIP = List.of(RiskyChange.SKIP_RECORDS);

    @Option(
            names = "--dry-run",
            description = "show how many records would be skipped and read again, without changing anything")
    boolean dryRun;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Mixin
    ZoneOption times = new ZoneOption();

    /**
     * Returns a function that builds the seek request of a subscription or a queue, given the effects that the user has
     * confirmed. The time is parsed immediately, so an invalid one fails before any request is sent.
     */
    Function<List<RiskyChange>, ApiCall> callToTime(String path, String typed) {
        String time = SeekTarget.of(typed, times);
        return allow -> ApiCall.json("POST", path + ":seek", Seek.toTime(time, dryRun, allow))
                .repeatable();
    }

    /**
     * Returns the effects that the typed time confirms by itself. A user who types "latest" clearly intends to skip all
     * records, and is not asked again.
     */
    static List<RiskyChange> allowedBy(String typed) {
        return typed.matches(TypedOffset.END_WORDS) ? SKIP : List.of();
    }

    /**
     * Sends a seek request, asks for confirmation if the API requires it, and reports the effect. The request has an
     * absolute target, so it is safe to retry.
     *
     * @param allowed the effects that the user has already confirmed
     * @param send sends the request with the given confirmed effects in its {@code allow} field
     */
    void run(List<RiskyChange> allowed, Function<List<RiskyChange>, List<Move>> send, String noun, Listing listing) {
        List<Move> moves;
        try {
            moves = send.apply(allowed);
        } catch (ApiRefusal e) {
            if (!e.is(ErrorName.CONSENT_NEEDED)) {
                throw e;
            }
            confirmation.requireConfirmation(e.body().needs().getFirst().reason(), "Move the " + noun + "?");
            moves = send.apply(SKIP);
        }
        listing.print(moves, "topic_name", "partition_id", "offset", "previous_offset", "skipped", "read_again");
        String summary = dryRun
                ? "The %s would skip %s and read %s again. Nothing was changed."
                : "The %s skips %s and reads %s again.";
        listing.summarize(summary.formatted(noun, count(moves, Move::skipped), count(moves, Move::readAgain)));
    }

    private static String count(List<Move> moves, ToLongFunction<Move> field) {
        return PartitionRange.count(moves.stream().mapToLong(field).sum());
    }
}
