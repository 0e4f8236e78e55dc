package io.tidemark.cli.input;

import io.tidemark.fuzz.FuzzedParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;

/** Reads a file as {@code load} does. The first byte chooses the options. */
public final class FuzzedInputFile implements FuzzedParser {
    private static final List<List<String>> OPTIONS = List.of(
            List.of(),
            List.of("--skip-bad", "--zone=UTC"),
            List.of("--time=t", "--key=k"),
            List.of("--time-format=yyyy/MM/dd HH:mm"),
            List.of("--records=Records", "--time=eventTime"),
            List.of("--year=2026"));

    @Override
    public List<byte[]> examples() {
        return FuzzedParser.utf8(
                "\0" + "2026-05-20 16:00:01,123 INFO started\n\tat more\n2026-05-20 16:00:02,000 WARN stopped\n",
                "\0" + "10.0.0.1 - - [20/May/2026:16:00:01 +0200] \"GET / HTTP/1.1\" 200 5\n",
                "\0" + "time=2026-05-20T16:00:01Z level=info msg=\"a b\"\n",
                "\4"
                        + "{\"Records\":[{\"eventTime\":\"2026-05-20T16:00:01Z\",\"a\":1},{\"eventTime\":\"2026-05-20T16:00:02Z\"}]}\n",
                "\5" + "May 20 16:00:01 host app[1]: started\n",
                "\5" + "I0520 16:00:02.000001 1 a.go:1] b\n",
                "\1" + "#Fields: date time cs-method\n2026-05-20 16:00:01 GET\n",
                "\2" + "k,t,text\na,2026-05-20T16:00:01Z,\"b,\"\"c\"\"\"\r\n",
                "\2" + "{\"k\":\"a\",\"t\":1779292801.5}\n{\"k\":2,\"t\":1779292802}\n",
                "\3" + "2026/05/20 16:00 started\n");
    }

    @Override
    public boolean parse(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        Path file = Files.createTempFile("input", "");
        try {
            new Samples(file.resolveSibling(""), ZoneId.of("Europe/Berlin"))
                    .load(
                            String.valueOf(file.getFileName()),
                            Arrays.copyOfRange(input, 1, input.length),
                            OPTIONS.get(Math.floorMod(input[0], OPTIONS.size())),
                            Samples.NOW);
            return true;
        } catch (InputException refused) {
            return false;
        } finally {
            Files.delete(file);
        }
    }
}
