package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.ZoneOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark groups}. */
@Command(
        name = "groups",
        description = "list and describe consumer groups, show their lag, and move them to a time",
        footer = {
            "Only a server has consumer groups.",
            "",
            "  tidemark groups lag billing",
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
            listing.print(api.list(GROUPS), "consumer_group_id", "state", "consumer_count");
        } catch (ApiRefusal e) {
            throw e.status() == 404
                    ? new CommandFailure("This API has no consumer groups. Give the URL of a server that serves them.")
                    : e;
        }
    }

    @Command(description = "show the state and the members of a group")
    void describe(@Parameters(paramLabel = "GROUP") String group) {
        ApiClient api = connection.connect();
        listing.print(List.of(api.json(ApiCall.get(path(group)))), "consumer_group_id", "state", "partition_assignor");
        listing.note("");
        listing.print(api.list(path(group) + "/consumers"), "consumer_id", "client_id", "host");
    }

    @Command(description = "show how far a group is behind in each partition")
    void lag(@Parameters(paramLabel = "GROUP") String group) {
        listing.print(
                connection.connect().list(path(group) + "/lags"),
                "topic_name",
                "partition_id",
                "current_offset",
                "log_end_offset",
                "lag",
                "client_id");
    }

    @Command(aliases = "create", description = "move a group without members to a time in a topic; creates the group")
    void seek(
            @Parameters(index = "0", paramLabel = "GROUP") String group,
            @Parameters(index = "1", paramLabel = "TOPIC") String topic,
            @Option(names = "--to", paramLabel = "TIME", required = true, description = SeekTarget.DESCRIPTION)
                    String time,
            @Option(names = "--partition", paramLabel = "N", description = "only this partition")
                    Optional<Integer> partition,
            @Mixin ZoneOption times) {
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("topic_name", topic)
                .put("timestamp", SeekTarget.of(time, times));
        partition.ifPresent(number -> body.put("partition_id", number));
        List<JsonNode> offsets = new ArrayList<>();
        connection
                .connect()
                .json(ApiCall.json("POST", path(group) + "/offsets:reset", body).repeatable())
                .path("data")
                .forEach(offsets::add);
        listing.print(offsets, "topic_name", "partition_id", "offset");
    }

    @Command(description = "delete a group without members, and its offsets")
    void delete(@Parameters(paramLabel = "GROUP") String group) {
        connection.connect().bytes(ApiCall.delete(path(group)));
        listing.say("Deleted the group " + group + ".");
    }

    private static String path(String group) {
        return GROUPS + "/" + ApiCall.encode(group);
    }
}
