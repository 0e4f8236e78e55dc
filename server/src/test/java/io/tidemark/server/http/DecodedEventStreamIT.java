package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.api.TestDependencies;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Exhaustive
final class DecodedEventStreamIT {
    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector faults = new FaultInjector();
    private final TestProcess tidemark = env.process(faults);

    @AutoClose
    private final ServerApiHost server = new ServerApiHost();

    @ParameterizedTest
    @ValueSource(strings = {"partitions/0/records?offset=0", "records"})
    void streamOutlivesAFailingRegistryAndDecodesASchemaThatIsNewerThanItself(String path) throws Exception {
        server.start(TestDependencies.of(tidemark, "test", env.clock()));
        append(Bytes.wrap(new byte[] {0, 0, 0, 0, 1, 2}));
        HttpRequest request = HttpRequest.newBuilder(server.url().resolve("/v3/clusters/test/topics/orders/" + path))
                .header("Accept", "text/event-stream")
                .build();
        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()) {
            Iterator<String> records =
                    lines.filter(line -> line.contains("\"offset\"")).iterator();
            assertThat(records.next()).doesNotContain("decoded_value");

            new SchemaRegistry(env.process().registryStore())
                    .registrar()
                    .register("numbers", new SchemaDefinition(SchemaType.AVRO, "\"int\"", List.of()));
            faults.lose(call -> call.key().startsWith("RS"), 1, FaultInjector.Loss.NO_EFFECT);
            append(Bytes.wrap(new byte[] {0, 0, 0, 0, 1, 4}));

            assertThat(records.next()).endsWith("\"schema_id\":1,\"data\":2}}");
            assertThat(faults.triggered()).isTrue();
        }
    }

    private void append(Bytes value) {
        NewRecord record = new NewRecord(env.clock().millis(), Optional.empty(), Optional.of(value), List.of());
        TestEnvironment.value(
                TopicEnvironment.produce(tidemark, 0, BatchWriter.plain(List.of(record), Optional.empty())));
    }
}
