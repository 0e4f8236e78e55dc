package io.tidemark.api.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks the files that are generated from the module {@code wire}. With -Dtidemark.generate=true, it updates them. */
class GeneratedFilesTest {
    private static final Path RECORDS = Path.of("../wire/src/main/java/io/tidemark/wire");
    private static final Path OPEN_API = Path.of("../docs/openapi.yaml");
    private static final Path TYPESCRIPT = Path.of("../clients/typescript/src/api-types.ts");
    private static final String MARKER =
            "    # The rest of this file is generated from the records in the module wire. See CONTRIBUTING.md.\n";

    @Test
    void generatedFilesMatchTheRecords() throws Exception {
        String current = Files.readString(OPEN_API);
        assertThat(current).contains(MARKER);
        String schemas =
                OpenApiSchemas.yaml(RECORDS).replaceAll("(?m)^(?=.)", "    ").replaceAll("(?m) +$", "");
        String openApi = current.substring(0, current.indexOf(MARKER)) + MARKER + schemas;
        check(OPEN_API, openApi);
        check(TYPESCRIPT, TypeScriptTypes.of(openApi));
    }

    private static void check(Path file, String generated) throws IOException {
        if (Boolean.getBoolean("tidemark.generate")) {
            Files.writeString(file, generated);
        }
        assertThat(file)
                .as("To update it, run: .ci/test GeneratedFilesTest -Dtidemark.generate=true")
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(generated);
    }
}
