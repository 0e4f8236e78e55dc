package io.tidemark.cli.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemasCommandIT {
    private static final String MONEY = "{'type':'record','name':'Money','fields':[{'name':'cents','type':'long'}]}";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    Path directory;

    @Test
    @Exhaustive
    void unionInAJsonFileIsAvro() throws IOException {
        run("register " + file("events.json", "['null'," + MONEY + "]") + " --subject union");

        assertThat(run("describe union --format table")).contains("AVRO");
    }

    @Test
    void schemaIsRegisteredCheckedShownAndDeleted() throws IOException {
        run("register " + file("money.json", MONEY) + " --subject shop/money");
        String order =
                file("order.avsc", "{'type':'record','name':'Order','fields':[{'name':'total','type':'Money'}]}");
        String wrong = file("wrong.avsc", "{'type':'record','name':'Order','fields':[{'name':'id','type':'int'}]}");

        assertThat(run("register " + order + " --subject orders-value --reference Money=shop/money --format table"))
                .containsPattern("orders-value +1 +\\d");
        assertThat(run("check " + order + " --subject orders-value --reference Money=shop/money:1"))
                .contains("is compatible");
        assertThat(run("check " + wrong + " --subject typo")).contains("no version to compare");
        CommandResult incompatible = result(SERVER, "check " + wrong + " --subject orders-value");
        assertThat(incompatible.status()).isEqualTo(1);
        assertThat(incompatible.out()).contains("version 1 at /id");
        assertThat(run("configure orders-value --compatibility none --mode readonly --format table"))
                .containsPattern("NONE +STRICT +READONLY");
        assertThat(run("configure orders-value --reset")).contains("\"BACKWARD\"", "\"READWRITE\"");
        assertThat(run("describe orders-value --format table"))
                .containsPattern("1 +\\d+ +AVRO")
                .contains("\"name\" : \"total\"", "Money is version 1 of shop/money.");
        assertThat(run("describe shop/money --version 1")).contains("\"schemaType\":\"AVRO\"");

        assertThat(result(SERVER, "delete shop/money").err()).contains("refers to");
        assertThat(run("delete orders-value --version latest")).isEqualTo("Soft-deleted version 1 of orders-value.\n");
        assertThat(run("list --deleted --format table")).containsPattern("orders-value +true");
        run("delete orders-value --permanent");
        assertThat(run("list --deleted")).contains("shop/money").doesNotContain("orders-value");
    }

    @Test
    void byteOrderMarkIsLeftOutAndUtf16IsRefused() throws IOException {
        String text = "\ufeffsyntax = \"proto3\";\r\nmessage A {} // é\r\n";
        Path file = Files.writeString(directory.resolve("A.PROTO"), text);
        assertThat(run("register " + file + " --subject marked")).contains("\"version\":1");

        Files.writeString(file, text, StandardCharsets.UTF_16LE);
        assertThat(result(SERVER, "register " + file + " --subject marked").err())
                .contains("is not valid UTF-8");
    }

    @Test
    void wrongFileOrUrlIsExplained() throws IOException {
        assertThat(result(SERVER, "register " + directory.resolve("none.avsc") + " --subject s")
                        .err())
                .contains("There is no file");
        assertThat(result(SERVER, "register " + file("a.txt", "{}") + " --subject s")
                        .err())
                .contains("Add --type");
        assertThat(result(SERVER, "register " + file("a.proto", "message {") + " --subject s")
                        .err())
                .contains("line 1, column 9");
        assertThat(result(SERVER, "describe none").err()).contains("There is no subject \"none\"");
        assertThat(result(SERVER, "import " + SERVER.url() + "/wrong").err())
                .contains("does not respond like a schema registry");
    }

    @Test
    @Exhaustive
    void importCopiesIdsReferencesDeletionsAndConfigsAndCanBeRepeated() throws IOException {
        try (TidemarkServer source = TidemarkServer.start();
                TidemarkServer target = TidemarkServer.start()) {
            run(source, "register " + file("m.avsc", MONEY) + " --subject z/money");
            run(source, "register " + file("int.avsc", "'int'") + " --subject a");
            run(source, "configure a --compatibility none");
            run(source, "register " + file("list.avsc", "['Money']") + " --subject a --reference Money=z/money");
            run(source, "delete a --version 1");
            run(source, "configure --compatibility full --mode readonly");
            String importAll = "import " + source.url();

            assertThat(run(target, importAll)).isEqualTo("Subjects: 2. Versions copied: 3. Already there: 0.\n");
            for (String command : List.of("describe a", "describe a --version 1", "describe z/money")) {
                assertThat(run(target, command)).isEqualTo(run(source, command));
            }
            assertThat(run(target, "configure a")).contains("NONE", "READWRITE");
            assertThat(run(target, "configure")).contains("FULL", "READWRITE");

            run(target, "configure a --mode import");
            run(source, "configure --mode readwrite");
            run(source, "register " + file("b.avsc", "'bytes'") + " --subject b");
            assertThat(run(target, importAll)).isEqualTo("Subjects: 3. Versions copied: 1. Already there: 3.\n");
            assertThat(run(target, "configure a")).contains("READWRITE");

            run(target, "register " + file("own.avsc", "'float'") + " --subject own");
            run(source, "register " + file("c.avsc", "'double'") + " --subject c");
            run(source, "register " + file("d.avsc", "'null'") + " --subject d");
            CommandResult conflict = result(target, importAll);
            assertThat(conflict.status()).isEqualTo(1);
            assertThat(conflict.out())
                    .contains(
                            "Cannot copy version 1 of c: Another schema already has the id 5.", "Versions copied: 1.");
        }
    }

    @Test
    void importNamesARefusedSettingAndCopiesTheOthersAndTheDeletions() throws IOException {
        Map<String, String> answers = Map.of(
                "/subjects?deleted=true", "['s']",
                "/subjects/s/versions?deleted=true", "[1]",
                "/subjects/s/versions?deleted=false", "[]",
                "/subjects/s/versions/1?deleted=true", "{'id':7,'version':1,'schema':'[]'}",
                "/config/s", "{'defaultMetadata':{'properties':{'a':'b'}},'compatibilityLevel':'FULL'}");
        HttpServer source = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        source.createContext("/", exchange -> {
            String uri = exchange.getRequestURI().toString();
            byte[] body = answers.getOrDefault(uri, "{'error_code':40401}")
                    .replace('\'', '"')
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(answers.containsKey(uri) ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        source.start();
        try (TidemarkServer target = TidemarkServer.start()) {
            CommandResult result = result(
                    target, "import http://127.0.0.1:" + source.getAddress().getPort());

            assertThat(result.status()).isEqualTo(1);
            assertThat(result.out()).contains("Cannot copy the setting defaultMetadata of s", "Versions copied: 1.");
            assertThat(run(target, "configure s")).contains("FULL");
            assertThat(run(target, "list --deleted --format table")).containsPattern("s +true");
        } finally {
            source.stop(0);
        }
    }

    private String file(String name, String json) throws IOException {
        return Files.writeString(directory.resolve(name), json.replace('\'', '"'))
                .toString();
    }

    private static String run(String line) {
        return run(SERVER, line);
    }

    private static String run(TidemarkServer server, String line) {
        CommandResult result = result(server, line);
        assertThat(result.status())
                .as("%s: %s%s", line, result.out(), result.err())
                .isZero();
        return result.out();
    }

    private static CommandResult result(TidemarkServer server, String line) {
        return CommandResult.of("schemas", (line + " --url " + server.url()).split(" ", -1));
    }
}
