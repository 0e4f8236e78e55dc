package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.input.TypedOffset;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The command {@code tidemark groups seek}: moves the committed offsets of a group. */
@Command(
        name = "seek",
        aliases = "create",
        description = "move a group without members to a time or an offset in a topic; creates the group",
        footer = {
            "  tidemark groups seek billing orders --to 'yesterday 09:30' --dry-run",
            "  tidemark groups seek billing orders --offset 4711 --partition 2",
            "  tidemark groups seek billing orders --by -100"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class GroupSeekCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @ParentCommand
    GroupsCommand groups;

    @Parameters(index = "0", paramLabel = "GROUP")
    String group;

    @Parameters(index = "1", paramLabel = "TOPIC")
    String topic;

    @Option(names = "--to", paramLabel = "TIME", description = SeekTarget.DESCRIPTION)
    Optional<String> to = Optional.empty();

    @Option(
            names = {"-o", "--offset", "--to-offset"},
            paramLabel = "N",
            converter = TypedOffset.Converter.class,
            description =
                    "the offset of the next record to read; or in each partition start, end, or -5 for five before the end")
    Optional<TypedOffset> offset = Optional.empty();

    @Option(
            names = {"--by", "--shift-by"},
            paramLabel = "N",
            description = "skip so many records in each partition; with a minus, read them again")
    Optional<Long> by = Optional.empty();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "only this partition")
    Optional<Integer> partition = Optional.empty();

    @Option(names = "--dry-run", description = "only print where the group would be")
    boolean dryRun;

    @Mixin
    ZoneOption times;

    private record Move(PartitionRange range, Optional<Long> committed, long target) {
        /** Returns where the group would go on. A partition without a commit counts as unread. */
        static long position(PartitionRange range, Optional<Long> committed) {
            return range.nearest(committed.orElse(0L));
        }

        long skipped() {
            return range.dropped().keptBetween(position(range, committed), target);
        }

        long readAgain() {
            return range.dropped().keptBetween(target, position(range, committed));
        }

        JsonNode row() {
            return JsonNodeFactory.instance
                    .objectNode()
                    .put("topic_name", range.topic())
                    .put("partition_id", range.partition())
                    .put("offset", target)
                    .put("previous_offset", committed.orElse(null))
                    .put("skipped", skipped())
                    .put("read_again", readAgain());
        }
    }

    @Override
    public void run() {
        if (Stream.of(to, offset, by).filter(Optional::isPresent).count() != 1) {
            throw new ParameterException(spec.commandLine(), "give one of --to, --offset and --by");
        }
        Optional<Instant> time = to.map(text -> Instant.parse(SeekTarget.of(text, times)));
        ApiClient api = groups.connection.connect();
        List<PartitionRange> ranges = PartitionRange.of(api, topic, partition);
        offset.filter(TypedOffset::isAbsolute).ifPresent(any -> PartitionRange.requireOne(ranges, "--offset"));
        Optional<JsonNode> lags = api.find(GroupOffsets.path(group) + "/lags");
        String hint = lags.isEmpty() ? api.hints().group(group) : "";
        if (lags.isEmpty() && by.isPresent()) {
            throw new CommandFailure("There is no group " + group + ". Create it with --to or --offset." + hint);
        }
        Optional<Iterable<JsonNode>> commits = lags.map(list -> list.path("data"));
        GroupOffsets before = new GroupOffsets(commits.orElse(List.of()));
        Map<Integer, Long> targets = dryRun ? preview(api, ranges, before, time) : commit(api, ranges, before, time);
        List<Move> moves = ranges.stream()
                .map(range -> new Move(range, before.committed(range), targets.getOrDefault(range.partition(), 0L)))
                .toList();
        groups.listing.print(
                moves.stream().map(Move::row).toList(),
                "topic_name",
                "partition_id",
                "offset",
                "previous_offset",
                "skipped",
                "read_again");
        String skipped =
                PartitionRange.count(moves.stream().mapToLong(Move::skipped).sum());
        String again =
                PartitionRange.count(moves.stream().mapToLong(Move::readAgain).sum());
        groups.listing.summarize(
                dryRun
                        ? "The group would skip " + skipped + " and read " + again + " again. Nothing was changed."
                        : "The group skips " + skipped + " and reads " + again + " again.");
        if (lags.isEmpty()) {
            groups.listing.summarize(
                    (dryRun ? "This would create" : "Created") + " the new group " + group + "." + hint);
        }
    }

    private Map<Integer, Long> preview(
            ApiClient api, List<PartitionRange> ranges, GroupOffsets before, Optional<Instant> time) {
        if (api.find(GroupOffsets.path(group))
                .filter(found -> found.path("consumer_count").asInt() > 0)
                .isPresent()) {
            groups.listing.summarize("The group has members. They must stop before it can move.");
        }
        return time.isPresent()
                ? PartitionRange.offsetsAt(api, topic, ranges, time.get())
                : ranges.stream()
                        .collect(Collectors.toMap(PartitionRange::partition, range -> targetOffset(range, before)));
    }

    /** The request never names a distance, so it can be repeated if its answer is lost. */
    private Map<Integer, Long> commit(
            ApiClient api, List<PartitionRange> ranges, GroupOffsets before, Optional<Instant> time) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("topic_name", topic);
        if (time.isPresent()) {
            body.put("timestamp", time.get().toString());
            partition.ifPresent(number -> body.put("partition_id", number));
        } else {
            ArrayNode partitions = body.putArray("partitions");
            ranges.forEach(range -> partitions
                    .addObject()
                    .put("partition_id", range.partition())
                    .put("offset", targetOffset(range, before)));
        }
        return api.json(ApiCall.json("POST", GroupOffsets.path(group) + "/offsets:reset", body)
                        .repeatable())
                .path("data")
                .valueStream()
                .collect(Collectors.toMap(
                        row -> row.path("partition_id").asInt(),
                        row -> row.path("offset").asLong()));
    }

    private long targetOffset(PartitionRange range, GroupOffsets before) {
        if (offset.isPresent()) {
            return range.require(offset.get().between(range.start(), range.end(), range.dropped()));
        }
        long position = Move.position(range, before.committed(range));
        return range.nearest(position + Math.min(range.size(), by.orElseThrow()));
    }
}
