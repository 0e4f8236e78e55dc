package io.tidemark.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.input.FuzzedInputFile;
import io.tidemark.cli.input.FuzzedTypedTimes;
import io.tidemark.lake.FuzzedTableRow;
import io.tidemark.schemas.record.FuzzedRecordValues;
import io.tidemark.server.http.FuzzedHttpApi;
import io.tidemark.server.kafka.network.FuzzedProduceOutline;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts Jazzer once for each parser. It starts from the parser's examples, and keeps nothing between runs. */
@Tag("fuzz")
@EnabledIfSystemProperty(
        named = "tidemark.thorough",
        matches = "true",
        disabledReason = "the fuzzer needs -Dtidemark.thorough=true")
final class FuzzedParsersIT {
    private static final int SECONDS = Integer.getInteger("tidemark.fuzzSeconds", 60);

    /** An input that takes this long counts as a hang. */
    private static final int HANG_SECONDS = 120;

    private static final int SHOWN_LINES = 60;

    @TempDir
    Path directory;

    static Stream<Named<FuzzedParser>> parsers() {
        return Stream.of(
                        new FuzzedBatch(),
                        new FuzzedProduceOutline(),
                        new FuzzedHttpApi(),
                        new FuzzedSubscriberResponse(),
                        new FuzzedTableRow(),
                        new FuzzedSchemaText(),
                        new FuzzedRecordValues(),
                        new FuzzedInputFile(),
                        new FuzzedTypedTimes())
                .map(parser -> Named.of(parser.getClass().getSimpleName(), parser))
                .filter(named -> named.getName().contains(System.getProperty(FuzzTarget.PARSER_PROPERTY, "")));
    }

    @ParameterizedTest
    @MethodSource("parsers")
    void noInputCausesAnUnexpectedExceptionAHangOrAHugeCost(FuzzedParser parser) throws Exception {
        Path corpus = writeExamples(parser);
        Path log = directory.resolve("log");
        Process jazzer = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + directory,
                        "-Djava.util.logging.SimpleFormatter.format=%4$s: %5$s%6$s%n",
                        "-D" + FuzzTarget.PARSER_PROPERTY + "="
                                + parser.getClass().getName(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + FuzzTarget.class.getName(),
                        "--instrumentation_includes=io.tidemark.**",
                        "--custom_hook_includes=io.tidemark.**",
                        "-seed=" + SeededTestRunner.firstSeed(1),
                        "-max_total_time=" + SECONDS,
                        "-timeout=" + HANG_SECONDS,
                        "-max_len=8192",
                        corpus.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(jazzer.waitFor(SECONDS + 5L * HANG_SECONDS, TimeUnit.SECONDS))
                    .as("Jazzer has ended")
                    .isTrue();
        } finally {
            jazzer.destroyForcibly();
        }

        String report = reportOf(log);
        assertThat(jazzer.exitValue()).as("%s", report).isZero();
        assertThat(report).containsPattern("Done \\d+ runs");
        System.out.println(parser.getClass().getSimpleName() + ": " + report.substring(report.lastIndexOf("Done ")));
    }

    private Path writeExamples(FuzzedParser parser) throws IOException {
        Path corpus = Files.createDirectory(directory.resolve("corpus"));
        List<byte[]> examples = parser.examples();
        for (int i = 0; i < examples.size(); i++) {
            assertThat(parser.parse(examples.get(i)))
                    .as("the example is valid: %s", new String(examples.get(i), ISO_8859_1))
                    .isTrue();
            Files.write(corpus.resolve("example-" + i), examples.get(i));
        }
        return corpus;
    }

    /** Leaves out progress, and log lines below errors. A failure has the stack trace and the input. */
    private static String reportOf(Path log) throws IOException {
        return Files.readAllLines(log, ISO_8859_1).stream()
                .filter(line -> !line.matches("#.*|(INFO|WARNING): .*|\\s+NEW_FUNC.*|\".*# Uses: \\d+"))
                .limit(SHOWN_LINES)
                .collect(Collectors.joining("\n"));
    }
}
