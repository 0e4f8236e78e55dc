package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark read}: prints the records between two times. */
@Command(
        name = "read",
        description = "print exactly the records between two times",
        footer = {
            "  tidemark read packages --from 2026-05-20 --to 2026-05-21",
            "  tidemark read orders --from -1h --grep customer-41",
            "  tidemark read orders --order partition > orders.jsonl"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ReadCommand implements Runnable {
    private static final int PAGE_RECORDS = 20_000;

    @Spec
    CommandSpec spec;

    @Mixin
    RangeOptions range;

    @Option(
            names = "--grep",
            paramLabel = "TEXT",
            description = "only records whose key or value contains exactly this text")
    Optional<String> grep = Optional.empty();

    @Option(names = "--limit", paramLabel = "N", description = "at most this many records")
    long limit = Long.MAX_VALUE;

    @Option(
            names = "--order",
            paramLabel = "time|partition",
            description = "mix the partitions by time (default), or read one after the other, which is faster")
    String order = "time";

    @Mixin
    RecordPrinter.FormatOption output;

    @Mixin
    ZoneOption times;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        if (limit < 1) {
            throw new ParameterException(spec.commandLine(), "--limit must be 1 or more");
        }
        ObjectNode query = JsonNodeFactory.instance.objectNode().put("order", order);
        range.parameters(times).forEach(query::put);
        RecordPage.FORMATS.forEach(query::put);
        grep.ifPresent(text -> query.put("contains", text));
        ApiClient api = connection.connect();
        RecordPrinter printer = new RecordPrinter(Output.of(spec), output.format, times.zone(), Terminal.showsOutput());
        long count = 0;
        long incomplete = 0;
        try (Progress progress = new Progress(spec.commandLine().getErr())) {
            Optional<CompletableFuture<byte[]>> next = Optional.of(request(api, query, limit));
            while (next.isPresent()) {
                RecordPage page = RecordPage.parse(CommandFailure.await(next.get()));
                long read = count += page.records().size();
                // The next page is on its way while this one is printed.
                next = Optional.ofNullable(page.fields().path("next_page_token").textValue())
                        .filter(token -> read < limit)
                        .map(token -> request(api, query.put("page_token", token), limit - read));
                progress.clear();
                printer.print(page.records());
                incomplete += reportGaps(page);
                progress.show(() -> "reading: " + read + " records");
            }
        }
        if (count == 0 && Terminal.showsErrors()) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "No records. \"tidemark histogram " + range.source.topic + "\" shows when there are some.");
        }
        if (incomplete > 0) {
            throw new CommandFailure("The output is not complete.");
        }
    }

    private CompletableFuture<byte[]> request(ApiClient api, ObjectNode query, long recordsLeft) {
        ApiCall call = ApiCall.json(
                        "POST",
                        range.source.path() + "/records:read",
                        query.put("limit", Math.min(recordsLeft, PAGE_RECORDS)))
                .repeatable();
        return CompletableFuture.supplyAsync(() -> api.bytes(call));
    }

    private int reportGaps(RecordPage page) {
        List<String> gaps = new ArrayList<>();
        for (JsonNode lost : page.fields().path("lost")) {
            gaps.add("partition " + lost.path("partition_id") + ": the offsets from " + lost.path("from_offset")
                    + " to " + lost.path("to_offset") + " were deleted during the read");
        }
        page.records().stream()
                .filter(record -> record.flags().contains("too_large"))
                .forEach(record -> gaps.add("partition " + record.partition() + ": the record at offset "
                        + record.offset() + " is too large for HTTP. Read it with a Kafka client."));
        gaps.forEach(gap -> spec.commandLine().getErr().println("tidemark: " + gap));
        return gaps.size();
    }
}
