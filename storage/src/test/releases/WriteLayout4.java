import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the sample of layout 4 with release 0.4.0. Arguments: the sample's directory, and the release's script. The
 * commands add schemas, loads and a table to what the sample of layout 3 has.
 */
public final class WriteLayout4 {
    private static final String OFFER = """
            {"type":"record","name":"Offer","fields":[{"name":"id","type":"long"},{"name":"city","type":"string"}%s]}""";

    private static String script;
    private static Path files;
    private static String url;

    public static void main(String[] arguments) throws Exception {
        Path sample = Path.of(arguments[0]);
        script = Path.of(arguments[1]).toAbsolutePath().toString();
        files = Files.createDirectory(sample.resolve("files"));
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        url = "http://127.0.0.1:" + port;
        Process server = new ProcessBuilder(
                        script, "local", "--data", sample.resolve("data").toString(), "--port", "" + port, "--kafka-port", "0")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (server.inputReader().lines().noneMatch(line -> line.startsWith("Tidemark is ready"))) {
                throw new IllegalStateException("the server has not started");
            }
            writeOffers();
            registerOtherSchemas();
            loadGrowingLog();
        } finally {
            server.toHandle().destroy();
            server.waitFor();
        }
        WriteLayout3.main(arguments);
    }

    /** Two records have the first schema, and the third has the second. The table has all three. */
    private static void writeOffers() throws Exception {
        run("topics create offers retention.ms=-1 tidemark.commit.immediate=true --partitions 1");
        register("offers-value", "offer-1.avsc", OFFER.formatted(""), "");
        run("topics configure offers tidemark.schema.validate=true");
        append("offers.jsonl", """
                {"id":1,"city":"Oslo"}
                {"id":2,"city":"Bern"}
                """);
        run("load offers offers.jsonl --subject offers-value --time now");
        register("offers-value", "offer-2.avsc", OFFER.formatted(",{\"name\":\"note\",\"type\":\"string\",\"default\":\"\"}"), "");
        append("more-offers.jsonl", """
                {"id":3,"city":"Riga","note":"new"}
                """);
        run("load offers more-offers.jsonl --subject offers-value --time now");
        run("tables enable offers --from-schema");
        run("tables wait offers");
        run("subscriptions create offers prices --decode true --start latest --function " + url + "/never-called");
        run("subscriptions pause offers prices");
    }

    private static void registerOtherSchemas() throws Exception {
        register("money", "money.proto", "syntax = \"proto3\"; message Money { int64 cents = 1; }", "");
        register(
                "bills-value",
                "bill.proto",
                "syntax = \"proto3\"; import \"money.proto\"; message Bill { Money total = 1; }",
                " --reference money.proto=money:1");
        run("schemas configure clicks-value --compatibility none");
        register("clicks-value", "click-1.json", "{\"type\":\"string\"}", "");
        register("clicks-value", "click-2.json", "{\"type\":\"integer\"}", "");
        run("schemas delete clicks-value --version 1");
        run("schemas configure money --mode readonly");
    }

    /** The notes have two parts of this file. */
    private static void loadGrowingLog() throws Exception {
        run("topics create app retention.ms=-1 --partitions 1");
        append("app.log", "2024-03-09T08:00:01Z line 1\n2024-03-09T08:00:02Z line 2\n");
        run("load app app.log");
        append("app.log", "2024-03-09T08:00:03Z line 3\n");
        run("load app app.log");
    }

    private static void register(String subject, String file, String schema, String options) throws Exception {
        append(file, schema);
        run("schemas register " + file + " --subject " + subject + options);
    }

    private static void append(String file, String text) throws Exception {
        Files.writeString(files.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static void run(String words) throws Exception {
        List<String> command = new ArrayList<>(List.of(script));
        command.addAll(List.of(words.split(" ")));
        command.addAll(List.of("--url", url));
        if (new ProcessBuilder(command).directory(files.toFile()).inheritIO().start().waitFor() != 0) {
            throw new IllegalStateException("tidemark " + words + " has failed");
        }
    }
}
