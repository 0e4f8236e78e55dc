package io.tidemark.benchmarks;

import io.tidemark.admin.NewTopic;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how many records are appended in a second, in batches of 100, with and without
 * {@code tidemark.schema.validate}. The rate with it should be 0.7 of the rate without. There is no network, and the
 * stores are in memory, so validation weighs more here than on any real server.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OperationsPerInvocation(SampleOrders.COUNT)
@Warmup(iterations = 6, time = 1)
@Measurement(iterations = 6, time = 1)
@Fork(value = 1, jvmArgs = "-Xmx2g")
public class ValidatedProduceBenchmark {
    private static final int BATCH_RECORDS = 100;

    @Param({"AVRO", "PROTOBUF", "JSON"})
    public SchemaType type = SchemaType.AVRO;

    @Param({"false", "true"})
    public boolean validate;

    private SampleOrders orders = new SampleOrders(type);
    private List<ProduceRequest> requests = List.of();

    /** Each iteration gets an empty log, because all its records stay in memory. */
    @Setup(Level.Iteration)
    public void createTopic() {
        orders = new SampleOrders(type);
        Map<String, String> configs = Map.of(TopicConfig.SCHEMA_VALIDATE, Boolean.toString(validate));
        InMemoryBenchmarkLog.checked(
                orders.log().topics().create(new NewTopic(SampleOrders.TOPIC.value(), Optional.of(1), configs)));
        long nowMs = System.currentTimeMillis();
        List<NewRecord> records = orders.values().stream()
                .map(value -> new NewRecord(nowMs, Optional.empty(), Optional.of(value), List.of()))
                .toList();
        requests = IntStream.iterate(0, from -> from < records.size(), from -> from + BATCH_RECORDS)
                .mapToObj(from -> BatchWriter.plain(records.subList(from, from + BATCH_RECORDS), Optional.empty()))
                .map(batch -> new PartitionBatch(new TopicPartition(SampleOrders.TOPIC, 0), batch))
                .map(batch -> new ProduceRequest(Optional.empty(), List.of(batch)))
                .toList();
    }

    @Benchmark
    public void produce() {
        requests.forEach(request -> InMemoryBenchmarkLog.checked(
                orders.log().batchWrites().produce(request).get(0)));
    }
}
