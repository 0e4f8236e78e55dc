import java.util.List;
import tidemark.ApiClient;
import tidemark.api.AdminApi;
import tidemark.api.FetchApi;
import tidemark.api.ProduceApi;
import tidemark.model.NewTopic;
import tidemark.model.Payload;
import tidemark.model.PayloadType;
import tidemark.model.ProduceEntries;
import tidemark.model.ProduceEntriesAllOfEntriesInner;
import tidemark.model.ProduceRecord;
import tidemark.model.RecordReport;

/** Writes and reads a record with the client that OpenAPI Generator makes from docs/openapi.yaml. */
public class GeneratedClient {
    public static void main(String[] arguments) throws Exception {
        ApiClient client = new ApiClient();
        client.updateBaseUri(arguments[0]);
        new AdminApi(client).createTopic("local", new NewTopic().topicName("generated"));
        ProduceRecord tea = new ProduceRecord().value(new Payload().type(PayloadType.STRING).data("tea"));
        RecordReport stored = new ProduceApi(client).produceRecords("local", "generated", tea, null, null, null, null, null);
        List<?> read = new FetchApi(client)
                .fetchRecords("local", "generated", 0, "earliest", null, 10, null, null, null, null, null, null, null,
                        null, null, null, null, null)
                .getData();
        if (stored.getErrorCode() != 200 || read.size() != 1 || !read.toString().contains("data: tea")) {
            throw new AssertionError(stored + " " + read);
        }
        ProduceEntries two = new ProduceEntries()
                .addEntriesItem(new ProduceEntriesAllOfEntriesInner().id("a"))
                .addEntriesItem(new ProduceEntriesAllOfEntriesInner().id("b"));
        List<?> successes = new ProduceApi(client)
                .produceRecordsBatch("local", "generated", two, null, null, null, null, null)
                .getSuccesses();
        if (successes.size() != 2) {
            throw new AssertionError(successes);
        }
        System.out.println("generated Java client: records were written and read");
    }
}
