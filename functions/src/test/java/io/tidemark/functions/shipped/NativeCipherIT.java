package io.tidemark.functions.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts the deployment package with its native cipher, without it, and with one that cannot load. */
@NeedsAws
class NativeCipherIT {
    @TempDir
    Path temporary;

    enum Library {
        SOUND,
        TURNED_OFF,
        OF_THE_OTHER_PROCESSOR,
        MISSING
    }

    static List<Library> libraries() {
        return SeededTestRunner.THOROUGH ? List.of(Library.values()) : List.of(Library.SOUND, Library.MISSING);
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void functionReadsWithTlsAndLeavesNoFileBehind(Library library) throws IOException, InterruptedException {
        DeploymentPackage shipped = DeploymentPackage.unpack(Path.of("target"));
        boolean isBroken = breakJars(shipped, library);
        try (SampleDeployment sample = new SampleDeployment()) {
            sample.fill("orders", 1, _ -> 200);
            Map<String, String> variables = sample.environment("fetch");
            variables.merge("JAVA_TOOL_OPTIONS", " -Djava.io.tmpdir=" + temporary, String::concat);
            variables.put("TIDEMARK_NATIVE_CIPHER", library == Library.TURNED_OFF ? "false" : "");
            try (PackagedFunction function = PackagedFunction.start(shipped, PackagedFunction.HANDLER, variables)) {
                JsonNode response = SampleDeployment.call(
                        function,
                        TestGatewayEvent.get(SampleDeployment.TOPICS + "orders/records", SampleDeployment.JSON));

                assertThat(response.path("body").asText()).contains(SampleDeployment.order(199));
                // The library loads this class when it encrypts.
                assertThat(function.loadedClasses().stream().anyMatch(name -> name.contains(".NativeEvpCipherCtx ")))
                        .isEqualTo(library == Library.SOUND);
                assertThat(function.lines(line -> line.contains("\"_aws\""), 1))
                        .filteredOn(line ->
                                line.contains("\"WARN\"") && line.contains("the native cipher cannot be loaded"))
                        .hasSize(isBroken ? 1 : 0);
                assertThat(temporary).as("what a killed process would leave").isEmptyDirectory();
            }
        }
    }

    private boolean breakJars(DeploymentPackage shipped, Library library) throws IOException {
        List<Path> jars;
        try (Stream<Path> files = Files.list(shipped.root().resolve("lib"))) {
            jars = files.filter(file -> file.toString().matches(".*CryptoProvider.*-linux-(x86_64|aarch_64).jar"))
                    .toList();
        }
        assertThat(jars).hasSize(2);
        if (library == Library.OF_THE_OTHER_PROCESSOR) {
            Path aside = Files.move(jars.get(0), temporary.resolve("aside"));
            Files.move(jars.get(1), jars.get(0));
            Files.move(aside, jars.get(1));
        } else if (library == Library.MISSING) {
            Files.delete(jars.get(0));
            Files.delete(jars.get(1));
        }
        return library == Library.OF_THE_OTHER_PROCESSOR || library == Library.MISSING;
    }
}
