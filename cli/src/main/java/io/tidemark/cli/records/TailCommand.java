package io.tidemark.cli.records;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.client.page.ReadRecord;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark tail}: prints the records that were written last to each partition. */
@Command(
        name = "tail",
        description = "print the most recently written records, merged by timestamp; -f keeps printing new ones",
        footer = {"  tidemark tail orders -n 20 -f", "  tidemark tail app --grep error -i"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TailCommand implements Runnable {
    private static final int MAX_RECORDS = 100_000;

    @Spec
    CommandSpec spec;

    @Mixin
    SourceOptions source;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            description = "the number of records (default 10)")
    int count = 10;

    @Option(
            names = {"-f", "--follow"},
            description = "keep printing new records, until Ctrl-C")
    boolean follow;

    @Mixin
    TextFilter filter;

    @Mixin
    ParseOption parse;

    @Mixin
    RecordPrinter.FormatOption output;

    @Mixin
    ZoneOption times;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        filter.check();
        parse.check();
        if (count < 0 || count > MAX_RECORDS) {
            throw new ParameterException(
                    spec.commandLine(), "-n must be from 0 to 100000. For more records, use tidemark read");
        }
        ApiClient api = connection.connect();
        RecordPrinter printer = output.printer(spec, times, parse);
        Map<String, String> parameters = output.parameters(parse);
        parameters.putAll(filter.parameters());
        List<PartitionTail> partitions = PartitionTail.of(api, source, parameters);
        List<ReadRecord> last = new LastRecords(api, source, parameters, count).of(partitions);
        printer.print(last);
        if (last.isEmpty() && count > 0) {
            filter.regexHint()
                    .ifPresent(hint -> spec.commandLine().getErr().println("tidemark: " + Terminal.safe(hint)));
        }
        printer.warnOfUnseenFields(
                spec.commandLine().getErr(), parse, record -> RecordSample.of(record, api, source, parse));
        if (follow) {
            new PartitionMixer(partitions, records -> {
                        printer.print(records);
                        return true;
                    })
                    .follow();
        } else {
            HeldBackWarning heldBack = new HeldBackWarning();
            heldBack.add(partitions);
            heldBack.print(spec.commandLine().getErr());
        }
    }
}
