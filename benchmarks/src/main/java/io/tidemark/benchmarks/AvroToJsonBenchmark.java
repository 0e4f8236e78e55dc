package io.tidemark.benchmarks;

import io.tidemark.common.Bytes;
import io.tidemark.record.StoredRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.schemas.record.Decoded;
import io.tidemark.schemas.record.RecordDecoder;
import io.tidemark.schemas.record.RecordPart;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.io.JsonEncoder;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures how many Avro records become JSON in a second: with Tidemark's decoder, and with Avro's
 * {@code GenericDatumReader} and JSON encoder. Tidemark should be at least as fast, although it also looks up the schema,
 * and prints times and decimals. Avro reuses its record, decoder and encoder.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OperationsPerInvocation(SampleOrders.COUNT)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 3, time = 2)
@Fork(1)
public class AvroToJsonBenchmark {
    private static final int ID_BYTES = 5;

    private final SampleOrders orders = new SampleOrders(SchemaType.AVRO);
    private final Schema schema = ((AvroSchema) orders.schema().parsed()).schema();
    private final GenericDatumReader<Object> reader = new GenericDatumReader<>(schema);
    private final GenericDatumWriter<Object> writer = new GenericDatumWriter<>(schema);
    private final List<byte[]> arrays =
            orders.values().stream().map(Bytes::toByteArray).toList();
    private final List<StoredRecord> records = orders.values().stream()
            .map(value -> new StoredRecord(0, 0, Optional.empty(), Optional.of(value), List.of()))
            .toList();

    @Benchmark
    public void tidemark(Blackhole results) {
        RecordDecoder decoder = new RecordDecoder(orders.registry().lookup());
        for (StoredRecord record : records) {
            results.consume(decoder.decode(RecordPart.VALUE, record)
                    .flatMap(Decoded::json)
                    .orElseThrow());
        }
    }

    @Benchmark
    public void avro(Blackhole results) throws IOException {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        JsonEncoder out = EncoderFactory.get().jsonEncoder(schema, json);
        BinaryDecoder in = null;
        Object record = null;
        for (byte[] value : arrays) {
            in = DecoderFactory.get().binaryDecoder(value, ID_BYTES, value.length - ID_BYTES, in);
            record = reader.read(record, in);
            writer.write(record, out);
            out.flush();
            results.consume(json.toByteArray());
            json.reset();
        }
    }
}
