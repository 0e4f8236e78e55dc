package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.RecordCount;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.cli.input.TypedTimes;
import io.tidemark.wire.Deletion;
import io.tidemark.wire.DeletionResults;
import io.tidemark.wire.TableData;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The command {@code tidemark topics trim}: deletes the beginning of partitions. */
@Command(
        name = "trim",
        description = "delete the records before a time or an offset",
        footer = {
            "With --before, each partition is deleted up to its first record at or after that time.",
            "Records with older timestamps that follow that record are kept. The command then"
                    + " counts them, and exits with status 1 after the trim. To delete them too, specify"
                    + " a later time or --before-offset, which also deletes the newer records in"
                    + " between.",
            "",
            "  tidemark topics trim orders --before -30d --dry-run",
            "  tidemark topics trim orders --before-offset 5000 --partition 2"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class TrimCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @ParentCommand
    TopicsCommand topics;

    @Parameters(paramLabel = "TOPIC")
    String topic;

    @Option(
            names = "--before",
            paramLabel = "TIME",
            description = "delete the records before this time, such as " + TypedTimes.EXAMPLES)
    Optional<String> before = Optional.empty();

    @Option(
            names = {"-o", "--offset", "--before-offset"},
            paramLabel = "N",
            converter = TypedOffset.Converter.class,
            description = "the first offset to keep, or end to delete all records")
    Optional<TypedOffset> offset = Optional.empty();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "only this partition")
    Optional<Integer> partition = Optional.empty();

    @Option(names = "--dry-run", description = "show what would be deleted, without deleting it")
    boolean dryRun;

    @Mixin
    Confirmation confirmation;

    @Mixin
    ZoneOption times;

    private record Cut(PartitionRange range, long before) {
        long records() {
            return range.dropped().keptBetween(range.start(), before);
        }

        /** Returns whether it deletes records that the table has not copied, or may not have copied. */
        boolean isAheadOf(TableData table) {
            List<Long> next = table.nextOffsets();
            return records() > 0 && (range.partition() >= next.size() || next.get(range.partition()) < before);
        }

        JsonNode row() {
            return JsonNodeFactory.instance
                    .objectNode()
                    .put("topic_name", range.topic())
                    .put("partition_id", range.partition())
                    .put("log_start_offset", before)
                    .put("deleted", records())
                    .put("kept", range.size() - records());
        }
    }

    @Override
    public void run() {
        if (before.isPresent() == offset.isPresent()) {
            throw new ParameterException(spec.commandLine(), "specify either --before or --before-offset");
        }
        Optional<Instant> time = before.map(text -> times.parseCut("--before", text));
        ApiClient api = topics.connection.connect();
        List<PartitionRange> ranges = PartitionRange.of(api, topic, partition);
        if (offset.isPresent() && (offset.get().isAbsolute() || offset.get().number() < 0)) {
            PartitionRange.requireOne(ranges, "--before-offset");
        }
        Optional<Map<Integer, Long>> atTime = time.map(first -> PartitionRange.offsetsAt(api, topic, ranges, first));
        List<Cut> cuts = ranges.stream()
                .map(range -> new Cut(
                        range,
                        atTime.map(offsets -> offsets.get(range.partition()))
                                .orElseGet(() -> firstKept(range, offset.orElseThrow()))))
                .toList();
        long deleted = cuts.stream().mapToLong(Cut::records).sum();
        long kept = ranges.stream().mapToLong(PartitionRange::size).sum() - deleted;
        // The count is one of offsets. Those of erased or compacted records, and of transaction markers, are among
        // them.
        String amount = (deleted == 0 ? "" : "up to ") + PartitionRange.count(deleted) + " of " + topic;
        if (!dryRun && deleted > 0) {
            String question = "Delete " + amount + ", and keep " + PartitionRange.count(kept) + "?";
            if (isAheadOfTable(api, cuts)) {
                confirmation.requireConfirmation(
                        "Not all of these records have been copied to the Iceberg table."
                                + " To keep them as rows, enable the table if it is paused, and run:"
                                + " tidemark tables wait " + topic + ".",
                        question);
            } else if (time.filter(Instant.now()::isBefore).isPresent()) {
                confirmation.requireConfirmation("The time " + time.orElseThrow() + " is in the future.", question);
            } else {
                confirmation.require(() -> question);
            }
            delete(api, cuts);
        }
        topics.listing.printTrees(
                cuts.stream().map(Cut::row).toList(), "partition_id", "log_start_offset", "deleted", "kept");
        topics.listing.summarize(
                dryRun ? "Would delete " + amount + ". Nothing was changed." : "Deleted " + amount + ".");
        if (deleted > 0) {
            TopicLeftovers.table(topic, api).forEach(topics.listing::summarize);
        }
        if (time.isPresent() && kept > 0) {
            requireNoOlderRecords(api, time.get(), deleted);
        }
    }

    /** A partition can only lose its beginning, so a late record stays behind a newer one that was written first. */
    private void requireNoOlderRecords(ApiClient api, Instant time, long deleted) {
        Map<String, String> query = new HashMap<>(Map.of("to", time.toString(), "isolation_level", "read_uncommitted"));
        partition.ifPresent(number -> query.put("partition", number.toString()));
        long older;
        try {
            older = RecordCount.of(api, topic, query).records();
        } catch (ApiRefusal e) {
            if (e.status() != 403) {
                throw e;
            }
            throw new CommandFailure("Records from before " + before.orElseThrow() + " may remain. To check that, the"
                    + " command needs permission to read " + topic + ". A trim with --before-offset does not need it.");
        }
        // A dry run still counts the records that it would delete. Their number includes offsets without a record.
        long remaining = dryRun ? older - deleted : older;
        if (remaining > 0) {
            String amount = PartitionRange.count(remaining) + " from before " + before.orElseThrow();
            throw new CommandFailure((dryRun ? "The topic would keep at least " : "The topic still has ") + amount
                    + ". A trim deletes only the beginning of a partition, and stops at its first"
                    + " record from that time or later. Older records that were written after that"
                    + " one are kept. To delete them too, specify a later time or --before-offset,"
                    + " which also deletes the newer records in between.");
        }
    }

    private boolean isAheadOfTable(ApiClient api, List<Cut> cuts) {
        try {
            TableData table = api.get(ApiCall.topicPath(topic) + "/table", TableData.class);
            return (table.state().is(TableData.State.ACTIVE) || table.state().is(TableData.State.PAUSED))
                    && cuts.stream().anyMatch(cut -> cut.isAheadOf(table));
        } catch (ApiRefusal e) {
            // The topic has no table, or the caller may not see it.
            if (e.status() == 404 || e.status() == 403) {
                return false;
            }
            throw e;
        }
    }

    /** Scripts pass -1 for "no offset", so a negative one deletes nothing here. */
    private long firstKept(PartitionRange range, TypedOffset typed) {
        if (typed.number() < 0) {
            spec.commandLine()
                    .getErr()
                    .println("tidemark: trim does not count from the end, so a negative offset deletes nothing");
            return range.start();
        }
        return range.require(Math.max(range.start(), typed.between(range.start(), range.end(), range.dropped())));
    }

    private void delete(ApiClient api, List<Cut> cuts) {
        Deletion body = new Deletion(cuts.stream()
                .map(cut -> new Deletion.Partition(cut.range().partition(), cut.before()))
                .toList());
        ApiCall call = ApiCall.json("POST", ApiCall.topicPath(topic) + "/records:delete", body)
                .repeatable();
        for (DeletionResults.Result result :
                api.call(call, DeletionResults.class).data()) {
            if (result.kafkaErrorCode() != 0) {
                throw new CommandFailure("Partition " + result.partitionId() + " was not trimmed: "
                        + result.message().orElse(result.kafkaError()));
            }
        }
    }
}
