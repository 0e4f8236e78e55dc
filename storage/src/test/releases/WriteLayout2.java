import io.tidemark.Tidemark;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Writes the sample of layout 2 with release 0.2.0. Arguments: the sample's directory, and the release's script. */
public final class WriteLayout2 {

    public static void main(String[] arguments) throws Exception {
        Path sample = Path.of(arguments[0]);
        commitGroupOffset(arguments[1], sample.resolve("data"));
        SampleWriter data = new SampleWriter();
        try (EmbeddedStore store = EmbeddedStore.open(sample.resolve("data"))) {
            JavaApi api = new JavaApi(new Tidemark(
                    store.objects(),
                    data.intercept(ItemStore.class, store.items()),
                    new RuntimeEnvironment(data.clock(), new Random(2), pause -> {}, Runnable::run)));
            data.writeHistory(api);
            api.maintain(List.of("offload-producers"), List.of(SampleWriter.ORDERS));
            data.writeRecent(api, new StoreUnavailableException(StoreUnavailableException.Effect.UNKNOWN, "no reply"));
            subscribe(api.log());
            data.writeUnfinishedTransactions(api);
            data.finish(api, sample);
        }
    }

    /** Only a server has consumer groups. */
    private static void commitGroupOffset(String script, Path data) throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        Process server = new ProcessBuilder(
                        script, "local", "--data", data.toString(), "--port", "0", "--kafka-port", "" + port)
                .inheritIO()
                .start();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
            admin.createTopics(List.of(new NewTopic("consumed", 1, (short) 1))).all().get();
            admin.alterConsumerGroupOffsets("billing", Map.of(new TopicPartition("consumed", 0), new OffsetAndMetadata(7)))
                    .all()
                    .get();
        } finally {
            server.destroy();
            server.waitFor();
        }
    }

    private static void subscribe(Tidemark log) {
        TopicName topic = new TopicName(SampleWriter.EVENTS);
        Optional<Integer> usual = Optional.empty();
        JavaApi.value(log.subscriptions()
                .put(new SubscriptionRequest(topic, "mail", "send-mail", Optional.of(-2L), usual, usual, Optional.of(true)), 100));
        JavaApi.value(log.subscriptions().seekToOffset(topic, "mail", 0, 11));
        JavaApi.value(log.subscriptions().pause(topic, "mail"));
    }
}
