import io.tidemark.cli.Main;
import io.tidemark.cli.client.Output;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Runs {@code tidemark read --where} for each line of input, which has a topic, a tab and conditions. An empty line ends
 * each answer. The argument is the URL. A process for each search would take a second.
 */
public class ReadWhere {
    public static void main(String[] arguments) throws Exception {
        Output out = new Output(System.out);
        for (String line : new String(System.in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
            String[] search = line.split("\t");
            Main.run(
                    List.of("read", search[0], "--where", search[1], "--url", arguments[0]),
                    out,
                    new PrintWriter(System.err));
            out.println();
        }
        System.exit(0);
    }
}
