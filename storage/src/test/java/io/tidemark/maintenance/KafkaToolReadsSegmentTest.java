package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.PlainObjects;
import io.tidemark.store.StoredObject;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.tools.DumpLogSegments;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that Kafka's tool {@code kafka-dump-log} can read merged segments, after they are decompressed. */
@Exhaustive
final class KafkaToolReadsSegmentTest {
    private static final int REQUESTS = 48;
    private static final int LOG_START = 7;
    private static final Pattern BATCH = Pattern.compile(
            "baseOffset: (\\d+) lastOffset: (\\d+) count: (\\d+) .*partitionLeaderEpoch: 0 .* isvalid: true");
    private static final Pattern MARKER =
            Pattern.compile("baseOffset: (\\d+) .* producerId: (\\d+) .* isTransactional: true isControl: true .*");
    private static final Pattern RECORD = Pattern.compile("\\| offset: (\\d+) .*");
    private static final Pattern END = Pattern.compile("\\| offset: (\\d+) .* endTxnMarker: (COMMIT|ABORT) .*");

    @TempDir
    private Path directory;

    private final SweepEnvironment env = new SweepEnvironment(19);
    private final Topic topic = env.create("orders", 2);
    private final List<List<DumpedBatch>> sent = List.of(new ArrayList<>(), new ArrayList<>());
    private final int[] sequences = new int[2];
    private final List<List<String>> markers = List.of(new ArrayList<>(), new ArrayList<>());

    /** A batch as {@code kafka-dump-log} prints it: its first and last offset, and its number of records. */
    private record DumpedBatch(long baseOffset, long lastOffset, int count) {}

    @Test
    void kafkaDumpLogReadsAllSegments() throws Exception {
        produce(0, REQUESTS / 2);
        transaction("payments", true);
        transaction("refunds", false);
        produce(REQUESTS / 2, REQUESTS);
        env.process()
                .deleteRecords(new DeleteRecordsRequest(
                        topic.name(),
                        List.of(new DeleteRecordsRequest.PartitionDeletion(1, Optional.of((long) LOG_START)))));
        env.mergeAll();
        // The sweep leaves only the trimmed form of the segment.
        env.passes(Duration.ofDays(2));
        env.noteOrphans();
        env.swept();

        for (int partition = 0; partition < 2; partition++) {
            assertThat(env.head(topic.partition(partition)).offsets().merged())
                    .isEqualTo(env.head(topic.partition(partition)).offsets().high());
            List<String> lines = dump(onlySegment(partition));

            long low = env.head(topic.partition(partition)).offsets().low();
            List<DumpedBatch> expected = sent.get(partition).stream()
                    .filter(batch -> batch.lastOffset() >= low)
                    .map(batch -> new DumpedBatch(
                            batch.baseOffset(),
                            batch.lastOffset(),
                            batch.count() - (int) Math.max(0, low - batch.baseOffset())))
                    .toList();
            assertThat(lines)
                    .as("errors of the tool")
                    .isNotEmpty()
                    .noneMatch(line -> line.contains("mismatch") || line.contains("xception"))
                    .noneMatch(line -> line.contains("isvalid: false"));
            assertThat(lines)
                    .as("the only gap is before the log start, in the cut batch")
                    .filteredOn(line -> line.contains("is followed by"))
                    .map(String::strip)
                    .isEqualTo(low == 0 ? List.of() : List.of("-1 is followed by " + low));
            assertThat(batches(lines)).containsExactlyElementsOf(expected);
            assertThat(markers(lines)).hasSize(2).containsExactlyElementsOf(markers.get(partition));
            assertThat(recordOffsets(lines))
                    .hasSize(expected.stream().mapToInt(DumpedBatch::count).sum())
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    /**
     * Appends batches with all compression codecs to both partitions. Each request writes to both partitions, so their
     * batches are in the same object.
     */
    private void produce(int from, int to) {
        for (int request = from; request < to; request++) {
            List<Bytes> batches = new ArrayList<>();
            for (int partition = 0; partition < 2; partition++) {
                int count = 1 + (request + partition) % 5;
                ProducerIdAndSequence idAndSequence = new ProducerIdAndSequence(9, (short) 0, sequences[partition]);
                batches.add(batch(request, count, idAndSequence, false));
                sequences[partition] += count;
            }
            produce(Optional.empty(), batches);
        }
    }

    /** Writes a transaction with two requests, and commits or aborts it. Each request writes to both partitions. */
    private void transaction(String id, boolean committed) {
        ProducerEpoch producer = SweepEnvironment.value(
                env.process().initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMinutes(1))));
        for (int request = 0; request < 2; request++) {
            ProducerIdAndSequence idAndSequence =
                    new ProducerIdAndSequence(producer.producerId(), producer.epoch(), 3 * request);
            Bytes batch = batch(request, 3, idAndSequence, true);
            produce(Optional.of(id), List.of(batch, batch));
        }
        SweepEnvironment.value(env.process()
                .endTransaction(new EndTransactionRequest(id, producer.producerId(), producer.epoch(), committed)));
        for (int partition = 0; partition < 2; partition++) {
            long offset = next(partition);
            sent.get(partition).add(new DumpedBatch(offset, offset, 1));
            markers.get(partition)
                    .add(offset + " of " + producer.producerId() + ": " + (committed ? "COMMIT" : "ABORT"));
        }
    }

    /** Appends one batch to each partition with a single request. */
    private void produce(Optional<String> transactionalId, List<Bytes> batches) {
        List<PartitionBatch> request = new ArrayList<>();
        for (int partition = 0; partition < 2; partition++) {
            Bytes batch = batches.get(partition);
            long base = next(partition);
            int count = StoredBatch.at(base, batch).records().size();
            request.add(new PartitionBatch(new TopicPartition(topic.name(), partition), batch));
            sent.get(partition).add(new DumpedBatch(base, base + count - 1, count));
        }
        assertThat(env.process().produce(new ProduceRequest(transactionalId, request)))
                .isNotEmpty()
                .allMatch(ResultOrError.Success.class::isInstance);
    }

    private long next(int partition) {
        List<DumpedBatch> before = sent.get(partition);
        return before.isEmpty() ? 0 : before.getLast().lastOffset() + 1;
    }

    private Bytes batch(int request, int count, ProducerIdAndSequence idAndSequence, boolean transactional) {
        List<NewRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(new NewRecord(
                    env.now().toEpochMilli() - 10L * request + i,
                    i == 1 ? Optional.empty() : Optional.of(Bytes.utf8("key" + i)),
                    i == 2 ? Optional.empty() : Optional.of(Bytes.utf8("value " + request + " ".repeat(200))),
                    i == 3 ? List.of(new RecordHeader("h", Optional.of(Bytes.utf8("x")))) : List.of()));
        }
        List<CompressionCodec> codecs = List.of(CompressionCodec.values());
        CompressionCodec codec = codecs.get(request % codecs.size());
        return BatchWriter.write(records, codec, Optional.of(idAndSequence), transactional);
    }

    /**
     * Copies the segment of this partition to a local file, with the file name that Kafka expects. The partition must
     * have only one segment.
     */
    private Path onlySegment(int partition) throws IOException {
        List<StoredObject> segments = env.objects().list("segments/" + topic.id() + "/" + partition + "/", "", 10);
        assertThat(segments).hasSize(1);
        String key = segments.get(0).key();
        Path file = Files.createDirectories(directory.resolve("" + partition))
                .resolve(key.substring(key.lastIndexOf('/') + 1).replace(".zst", ""));
        assertThat(key).endsWith(".log.zst");
        return Files.write(file, PlainObjects.read(env.objects(), key).toByteArray());
    }

    private static List<String> dump(Path file) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DumpLogSegments.class.getName(),
                        "--deep-iteration",
                        "--files",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
        return out.lines().toList();
    }

    private static List<DumpedBatch> batches(List<String> lines) {
        return lines.stream()
                .map(BATCH::matcher)
                .filter(Matcher::find)
                .map(match -> new DumpedBatch(
                        Long.parseLong(match.group(1)),
                        Long.parseLong(match.group(2)),
                        Integer.parseInt(match.group(3))))
                .toList();
    }

    /**
     * Finds the transaction markers in the output of {@code kafka-dump-log}. Returns the offset, producer id and result
     * of each marker, such as {@code 24 of 7: COMMIT}.
     */
    private static List<String> markers(List<String> lines) {
        List<String> markers = new ArrayList<>();
        for (int i = 0; i < lines.size() - 1; i++) {
            Matcher batch = MARKER.matcher(lines.get(i));
            if (batch.matches()) {
                Matcher end = END.matcher(lines.get(i + 1));
                assertThat(end.matches()).as(lines.get(i + 1)).isTrue();
                assertThat(end.group(1)).isEqualTo(batch.group(1));
                markers.add(end.group(1) + " of " + batch.group(2) + ": " + end.group(2));
            }
        }
        return markers;
    }

    private static List<Long> recordOffsets(List<String> lines) {
        return lines.stream()
                .map(RECORD::matcher)
                .filter(Matcher::matches)
                .map(match -> Long.parseLong(match.group(1)))
                .toList();
    }
}
