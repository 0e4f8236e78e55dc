package io.tidemark.cli.records;

import io.tidemark.cli.client.ApiCall;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that say where records come from. A command includes them as a mixin. */
final class SourceOptions {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic to read")
    String topic = "";

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            split = ",",
            description = "read only these partitions")
    List<Integer> partitions = new ArrayList<>();

    @Option(names = "--uncommitted", description = "include records of open and aborted transactions")
    boolean uncommitted;

    String path() {
        return ApiCall.topicPath(topic);
    }

    String isolation() {
        return uncommitted ? "read_uncommitted" : "read_committed";
    }
}
