package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.TypedOffset;
import io.tidemark.wire.ConsumerGroup;
import io.tidemark.wire.ConsumerGroupOffsetList;
import io.tidemark.wire.ConsumerLag;
import io.tidemark.wire.ConsumerLagList;
import io.tidemark.wire.Move;
import io.tidemark.wire.OffsetReset;
import io.tidemark.wire.RiskyChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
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
        description = "reset an inactive group's offsets in a topic to a time or an offset; creates the"
                + " group if necessary",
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
            description = "the offset of the next record to read. To move in every partition, use start,"
                    + " end, or -5 for five records before the end")
    Optional<TypedOffset> offset = Optional.empty();

    @Option(
            names = {"--by", "--shift-by"},
            paramLabel = "N",
            description = "skip this many records in each partition, or go back if N is negative")
    Optional<Long> by = Optional.empty();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "only this partition")
    Optional<Integer> partition = Optional.empty();

    @Mixin
    SeekOptions seek;

    @Override
    public void run() {
        if (Stream.of(to, offset, by).filter(Optional::isPresent).count() != 1) {
            throw new ParameterException(spec.commandLine(), "specify exactly one of --to, --offset and --by");
        }
        Optional<String> time = to.map(typed -> SeekTarget.of(typed, seek.times));
        ApiClient api = groups.connection.connect();
        List<PartitionRange> ranges = PartitionRange.of(api, topic, partition);
        if (offset.isPresent() && offset.get().isAbsolute()) {
            PartitionRange.requireOne(ranges, "--offset");
        }
        Optional<ConsumerLagList> lags = api.find(GroupsCommand.path(group) + "/lags", ConsumerLagList.class);
        String hint = lags.isEmpty() ? api.hints().group(group) : "";
        if (lags.isEmpty() && by.isPresent()) {
            throw new CommandFailure("There is no group " + group + ". Create it with --to or --offset." + hint);
        }
        List<OffsetReset.Partition> targets = time.isPresent() ? List.of() : targets(ranges, lags);
        Function<List<RiskyChange>, List<Move>> send = allow -> {
            OffsetReset body = new OffsetReset(
                    topic,
                    time.isPresent() ? partition : Optional.empty(),
                    time.map(TextNode::valueOf),
                    Optional.empty(),
                    targets,
                    Optional.of(seek.dryRun),
                    allow);
            ApiCall call = ApiCall.json("POST", GroupsCommand.path(group) + "/offsets:reset", body);
            return api.call(call.repeatable(), ConsumerGroupOffsetList.class).data();
        };
        seek.run(to.map(SeekOptions::allowedBy).orElse(List.of()), send, "group", groups.listing);
        if (lags.isEmpty()) {
            groups.listing.summarize(
                    (seek.dryRun ? "This would create" : "Created") + " the new group " + group + "." + hint);
        } else if (seek.dryRun
                && api.get(GroupsCommand.path(group), ConsumerGroup.class).consumerCount() > 0) {
            groups.listing.summarize("The group has active members. Stop them before you move it.");
        }
    }

    private List<OffsetReset.Partition> targets(List<PartitionRange> ranges, Optional<ConsumerLagList> lags) {
        Map<Integer, Long> commits = lags.stream()
                .flatMap(list -> list.data().stream())
                .filter(lag -> lag.topicName().equals(topic))
                .collect(Collectors.toMap(ConsumerLag::partitionId, ConsumerLag::currentOffset));
        return ranges.stream()
                .map(range -> new OffsetReset.Partition(
                        range.partition(), targetOffset(range, commits.getOrDefault(range.partition(), 0L))))
                .toList();
    }

    private long targetOffset(PartitionRange range, long committed) {
        if (offset.isPresent()) {
            return range.require(offset.get().between(range.start(), range.end(), range.dropped()));
        }
        return range.shifted(committed, by.orElseThrow());
    }
}
