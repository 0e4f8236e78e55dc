import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/** The copier of {@code replace_servers.py} with Kafka Streams. usage: StreamsCopier SETTINGS STATE_DIRECTORY NAME */
public class StreamsCopier {
    public static void main(String[] arguments) throws Exception {
        String name = arguments[2];
        Properties settings = Client.settings(arguments[0]);
        settings.putAll(Map.of(
                "application.id", name,
                "state.dir", arguments[1],
                "processing.guarantee", "exactly_once_v2",
                "commit.interval.ms", "3000"));
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream("input", Consumed.with(Serdes.String(), Serdes.String()))
                .to(name, Produced.with(Serdes.String(), Serdes.String()));
        try (KafkaStreams streams = new KafkaStreams(topology.build(), settings)) {
            streams.start();
            while (Client.shouldGoOn()) {
                if (!streams.state().isRunningOrRebalancing()) {
                    throw new IllegalStateException("Streams is in the state " + streams.state());
                }
                Thread.sleep(200);
            }
        }
    }
}
