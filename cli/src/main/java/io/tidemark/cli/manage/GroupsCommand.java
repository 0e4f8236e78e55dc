package io.tidemark.cli.manage;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.wire.ConsumerBacklog;
import io.tidemark.wire.ConsumerGroup;
import io.tidemark.wire.ConsumerGroupList;
import io.tidemark.wire.ConsumerList;
import io.tidemark.wire.GroupConfigList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark groups}. */
@Command(
        name = "groups",
        description = "list, describe and configure consumer groups, show their lag, and reset their offsets",
        subcommands = GroupSeekCommand.class,
        addMethodSubcommands = false,
        footer = {
            "Consumer groups require a server. On Lambda, only configure works."
                    + " A server with --table also needs --advertise.",
            "",
            "  tidemark groups lag billing",
            "  tidemark groups configure billing consumer.session.timeout.ms=20000",
            "  tidemark groups seek billing orders --to 'yesterday 09:30'"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class GroupsCommand implements Runnable {
    private static final String GROUPS = "/consumer-groups";

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    @Command(name = "list", description = "list the groups (default)")
    public void run() {
        ApiClient api = connection.connect();
        try {
            listing.print(api.list(GROUPS, ConsumerGroupList.class), "consumer_group_id", "state", "consumer_count");
        } catch (ApiRefusal e) {
            if (e.status() != 404) {
                throw e;
            }
            throw new CommandFailure("This API has no consumer groups. Specify the URL of a server."
                    + " A server with --table also needs --advertise HOST:PORT.");
        }
    }

    @Command(description = "show the state and the members of a group")
    void describe(@Parameters(paramLabel = "GROUP") String group) {
        ApiClient api = connection.connect();
        listing.print(
                List.of(api.get(path(group), ConsumerGroup.class)), "consumer_group_id", "state", "partition_assignor");
        listing.note("");
        listing.print(api.list(path(group) + "/consumers", ConsumerList.class), "consumer_id", "client_id", "host");
    }

    @Command(description = "show a group's lag in each partition")
    void lag(@Parameters(paramLabel = "GROUP") String group) {
        ApiClient api = connection.connect();
        List<ConsumerBacklog.Partition> lags = api.list(path(group) + "/backlog", ConsumerBacklog.class);
        listing.print(lags, "topic_name", "partition_id", "current_offset", "log_end_offset", "lag", "client_id");
        long total = lags.stream().mapToLong(ConsumerBacklog.Partition::lag).sum();
        long withoutCommit =
                lags.stream().filter(lag -> lag.currentOffset() == null).count();
        listing.note("The group is " + PartitionRange.count(total) + " behind."
                + (withoutCommit == 0
                        ? ""
                        : " Partitions without a committed offset, in which all records count as lag: " + withoutCommit
                                + "."));
    }

    @Command(description = "change a group's configs, or show them if no change is given")
    void configure(
            @Parameters(index = "0", paramLabel = "GROUP") String group,
            @Parameters(index = "1..*", paramLabel = "NAME=VALUE", description = "a config to set") @Nullable
                    Map<String, String> configs,
            @Option(names = "--reset", paramLabel = "NAME", description = "reset this config to its default") @Nullable
                    List<String> resets) {
        ApiClient api = connection.connect();
        String path = "/groups/" + ApiCall.encode(group);
        ConfigChanges changes = ConfigChanges.of(configs, resets, listing);
        if (changes.isEmpty()) {
            listing.print(api.list(path + "/configs", GroupConfigList.class), "name", "value", "is_default");
        } else {
            api.bytes(changes.callFor(path));
            listing.say("Changed the configs of " + group + ".");
        }
        String hint = api.hints().group(group);
        if (!hint.isEmpty()) {
            listing.summarize("There is no consumer group " + group + " yet." + hint);
        }
    }

    @Command(description = "delete an inactive group and its offsets; its configs and ACLs are kept")
    void delete(@Parameters(paramLabel = "GROUP") String group) {
        connection.connect().bytes(ApiCall.delete(path(group)));
        listing.say("Deleted the group " + group + ".");
    }

    static String path(String group) {
        return GROUPS + "/" + ApiCall.encode(group);
    }
}
