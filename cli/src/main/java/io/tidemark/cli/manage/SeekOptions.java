package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.common.ErrorName;
import io.tidemark.wire.Consent;
import io.tidemark.wire.Move;
import io.tidemark.wire.Seek;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the seeks of groups, subscriptions and queues share: the dry run, the consent and the report. A mixin. */
final class SeekOptions {
    private static final List<Consent> SKIP = List.of(Consent.SKIP_RECORDS);

    @Option(names = "--dry-run", description = "show how many records would be skipped and read again, without changing anything")
    boolean dryRun;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Mixin
    ZoneOption times = new ZoneOption();

    /** Parses the time now, and returns the call that seeks a subscription or a queue to it with a list {@code allow}. */
    Function<List<Consent>, ApiCall> callToTime(String path, String typed) {
        String time = SeekTarget.of(typed, times);
        return allow -> ApiCall.json("POST", path + ":seek", Seek.toTime(time, dryRun, allow))
                .repeatable();
    }

    /** Returns the list {@code allow} for a seek to this time. The word "latest" itself confirms skipping all records. */
    static List<Consent> allowedBy(String typed) {
        return typed.matches(TypedOffset.END_WORDS) ? SKIP : List.of();
    }

    /**
     * Sends a seek, and reports its effect. The request names no distance, so it can be repeated.
     *
     * @param send sends the request with this list {@code allow}
     */
    void run(List<Consent> allowed, Function<List<Consent>, List<Move>> send, String noun, Listing listing) {
        List<Move> moves;
        try {
            moves = send.apply(allowed);
        } catch (ApiRefusal e) {
            if (!e.is(ErrorName.CONSENT_NEEDED)) {
                throw e;
            }
            confirmation.requireConsent(e.body().needs().getFirst().reason(), "Move the " + noun + "?");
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
