package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.ObjectId;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.KeyHashes;
import io.tidemark.simulation.PlainObjects;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches all stored bytes for deleted records, after the times that the manual names. */
final class ErasingTest {

    private CompactedTopicEnvironment log =
            new CompactedTopicEnvironment(1, "cleanup.policy", "delete", TopicConfig.KEY_INDEX, "true");

    /** Returns the bytes with which an entry of the key index begins. */
    private static String hashOf(String key) {
        long entry = KeyFile.entry(Collections.max(KeyHashes.ofKeys(Set.of(Bytes.utf8(key)))), 0);
        return new String(ByteBuffer.allocate(Long.BYTES).putLong(entry).array(), 0, 5, StandardCharsets.ISO_8859_1);
    }

    private String storedBytes() {
        StringBuilder all = new StringBuilder();
        Consumer<Bytes> add = bytes -> all.append(new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1));
        Stream.of("data/", "segments/")
                .flatMap(prefix -> log.keys(prefix).stream())
                .forEach(key -> add.accept(PlainObjects.read(log.objects(), key)));
        log.scan().values().stream()
                .flatMap(item -> item.attributes().values().stream())
                .filter(ItemValue.Blob.class::isInstance)
                .forEach(blob -> add.accept(((ItemValue.Blob) blob).value()));
        return all.toString();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 30, 100})
    void deletedRecordsInsideABatchAreGoneAfterFourDays(int ageHours) {
        log.append("secret=1@1");
        log.append("a=secret@2", "b=public@3");
        log.live(Duration.ofHours(ageHours));
        log.deleteBefore(2);
        assertThat(storedBytes()).contains("secret");

        log.live(Duration.ofDays(4));

        assertThat(storedBytes()).contains("public", hashOf("b")).doesNotContain("secret", hashOf("secret"));
        log.assertConsistent("trimmed");
    }

    /** The record is merged a day after its deletion. The sweep comes at each time of that day, and an operator adds one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 12, 20, 21, 22, 23})
    @Exhaustive
    void largeRecordIsGoneAfterFourDaysWheneverTheSweepComes(int hoursAfterSweep) {
        log.live(Duration.ofHours(1 + hoursAfterSweep));
        log.append("a=" + "secret".repeat(999) + "@2", "b=public@3");
        log.deleteBefore(1);

        for (int hour = 1; hour <= 80; hour++) {
            log.live(Duration.ofHours(1));
            if (hour == 70) {
                log.swept();
            }
        }

        assertThat(storedBytes()).contains("public").doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"trim", "compact", "delete"})
    void segmentsThatAreKeptAfterAJoinGoWithTheirRecords(String removal) {
        for (int day = 0; day < 4; day++) {
            log.append("k=" + (day == 1 ? "secret" : "public") + "@1", "other=v@1");
            log.merge();
        }
        log.live(Duration.ofDays(3));
        assertThat(log.audit().orphanObjects()).isEqualTo(4);

        switch (removal) {
            case "trim" -> log.deleteBefore(3);
            case "compact" -> log.setPolicy("compact");
            default -> log.process().topics().delete(log.topic.name());
        }
        log.live(Duration.ofDays(4));

        assertThat(storedBytes()).doesNotContain("secret");
    }

    /** At the greatest age, a join has left orphans with the key. They were to stay for 35 days. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30, 100})
    void erasedHistoryIsGoneAfterFourDaysAndItsKeyADayLater(int ageHours) {
        for (int day = 0; day < 5; day++) {
            log.merge();
            log.append("person=" + "secret".repeat(day % 2 * 998 + 1) + "@1", "other=public@1");
        }
        log.live(Duration.ofHours(ageHours));
        log.erase("person");
        assertThat(storedBytes()).contains("secret");

        log.live(Duration.ofDays(4));
        assertThat(storedBytes()).doesNotContain("secret");
        log.live(Duration.ofDays(1));

        assertThat(storedBytes()).contains("public", hashOf("other")).doesNotContain("person", hashOf("person"));
        assertThat(log.existingOffsets()).containsExactly(1L, 3L, 5L, 7L, 9L);
    }

    @Test
    void orphansOfAJoinBehindTheLastErasureAreKeptForBackups() {
        log.append("person=secret@1");
        log.erase("person");
        log.live(Duration.ofDays(5));
        for (int day = 0; day < 3; day++) {
            log.append("other=public@1");
            log.merge();
        }

        log.live(Duration.ofDays(5));

        assertThat(log.audit().orphanObjects()).isEqualTo(3);
    }

    @Test
    void keyFileIsBuiltAgainAfterThePassAlthoughTheTombstoneStays() {
        log.configure("delete.retention.ms", "" + Long.MAX_VALUE);
        log.append("other=public@1");
        log.merge();
        log.append("person=secret@1", "person=secret@1");
        log.live(Duration.ofDays(2));
        log.erase("person");

        log.live(Duration.ofDays(2));

        assertThat(KeyFileList.read(log.items(), log.partition).files())
                .extracting(KeyFile::entries)
                .as("the other key and the tombstone")
                .containsExactly(2);
    }

    /** Release 0.9.0 gives a stale key file a new time when it joins the file with new entries. */
    @Test
    void hashGoesAlthoughItsKeyFileLooksNewerThanTheErasure() {
        log.append("person=secret@1", "other=public@1");
        log.erase("person");
        log.live(Duration.ofHours(2));
        KeyFileList list = KeyFileList.read(log.items(), log.partition);
        KeyFile file = list.files().get(0);
        long laterMs = log.now().plus(Duration.ofDays(2)).toEpochMilli();
        KeyFile joined = new KeyFile(file.id(), file.from(), file.end(), file.entries(), file.checksum(), laterMs);
        assertThat(new KeyFileList(list.topic(), list.merged(), List.of(joined), list.stored())
                        .write(log.items(), log.partition))
                .isPresent();

        log.live(Duration.ofDays(5));

        assertThat(storedBytes()).contains(hashOf("other")).doesNotContain(hashOf("person"));
    }

    @Test
    void deletedRecordGoesAlthoughEachPassRewritesItsSegment() {
        log.setPolicy("compact,delete");
        log.configure("max.compaction.lag.ms", "3600000");
        log.append(IntStream.range(0, 20)
                .mapToObj(i -> "k" + i + (i == 0 ? "=secret@1" : "=public@1"))
                .toArray(String[]::new));
        log.deleteBefore(1);

        for (int i = 1; i <= 16; i++) {
            log.append("k" + i + "=newer@2");
            log.live(Duration.ofHours(6));
        }

        assertThat(storedBytes()).contains("public").doesNotContain("secret");
    }

    @Test
    void logStartThatMovesEachHourCausesOneCopyADay() {
        log.append(IntStream.range(0, 60).mapToObj(i -> "k" + i + "=v@" + i).toArray(String[]::new));
        log.merge();
        Set<ObjectId> copies = new HashSet<>();

        for (int hour = 1; hour <= 48; hour++) {
            log.deleteBefore(hour);
            log.live(Duration.ofHours(1));
            copies.add(log.segments().get(0).object());
        }

        assertThat(copies).hasSize(2);
    }

    @Test
    void keyOfATombstoneInAQuietTopicIsGoneAfterSixDays() {
        log.setPolicy("compact");
        log.configure("max.compaction.lag.ms", "86400000");
        log.append(
                "secret=value@" + log.clock().millis(),
                "public=" + "v".repeat(999) + "@" + log.clock().millis());
        log.live(Duration.ofDays(2));
        log.append("secret@" + log.clock().millis());

        log.live(Duration.ofDays(2));
        assertThat(log.existingOffsets())
                .as("consumers get the tombstone for delete.retention.ms")
                .containsExactly(1L, 2L);
        log.live(Duration.ofDays(4));

        assertThat(storedBytes()).contains("public", hashOf("public")).doesNotContain("secret", hashOf("secret"));
        log.passes(Duration.ofDays(9));
        assertThat(log.swept().queueEntriesRestored()).isZero();
        assertThat(log.runDue(StoreInterceptor.NONE).partitionsVisited()).isZero();
    }

    @Test
    void passForTombstonesGoesOnInSeveralRunsAndLeavesNewRecords() {
        log = new CompactedTopicEnvironment(1);
        for (int i = 0; i < 3; i++) {
            log.append("gone" + i + "@1", "k" + i + "=" + "v".repeat(999) + "@1");
            log.merge();
        }
        log.compact();
        log.append("k0=new@2");
        log.merge();
        LimitedCompactionRunner passes = new LimitedCompactionRunner(log);

        assertThat(Stream.generate(() -> passes.run(1).getClass().getSimpleName())
                        .limit(4))
                .containsExactly("Unfinished", "Unfinished", "Done", "Idle");

        assertThat(log.existingOffsets()).containsExactly(1L, 3L, 5L, 6L);
    }

    @Test
    void trimOfTheLargestTimestampRebuildsTheIndex() {
        log.append("future=v@4102444800000", "a=v@1");
        log.merge();
        log.append("b=v@2");
        log.deleteBefore(1);

        log.live(Duration.ofDays(2));

        assertThat(log.head(log.partition).timeIndex().maxTimestampMs()).isEqualTo(2);
        log.assertConsistent("rebuilt");
    }

    @Test
    void trimForgetsTheAbortedTransactionsThatItErases() {
        ProducerEpoch producer = new ProducerEpoch(7, (short) 0);
        log.appendIn(producer, "x=aborted@1");
        log.end(producer, false);
        log.append("a=v@2");
        log.deleteBefore(2);

        log.live(Duration.ofDays(2));

        assertThat(new LimitedCompactionRunner(log).abortedTransactionKeys()).isEmpty();
    }

    @Test
    void retentionThatIsLoweredAfterAJoinDeletesInsideTheSegment() {
        for (int day = 0; day < 8; day++) {
            log.append("k" + day + "=day " + day + "@" + log.clock().millis());
            log.merge();
        }
        log.live(Duration.ofHours(4));
        assertThat(log.segments()).hasSize(1);

        log.configure("retention.ms", "" + Duration.ofDays(5).toMillis());

        log.live(Duration.ofHours(1));
        assertThat(log.offsets().low()).isEqualTo(4);
        log.live(Duration.ofDays(3));
        assertThat(log.offsets().low()).isEqualTo(6);
        assertThat(storedBytes()).contains("day 7").doesNotContain("day 3");
    }
}
