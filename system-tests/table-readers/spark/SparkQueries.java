import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.apache.spark.sql.SparkSession;

/** Runs each line of the input in Spark. Answers with one line: the rows as a JSON array, or the error. */
public class SparkQueries {
    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        try (SparkSession spark = SparkSession.builder()
                .master("local[1]")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.ui.enabled", false)
                .config("spark.log.level", "ERROR")
                .config("spark.sql.session.timeZone", "UTC")
                .config("spark.sql.warehouse.dir", arguments[0])
                .getOrCreate()) {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach(query -> {
                try {
                    out.println(spark.sql(query).toJSON().collectAsList());
                } catch (Exception e) {
                    out.println(e.toString().replace('\n', ' '));
                }
            });
        }
    }
}
