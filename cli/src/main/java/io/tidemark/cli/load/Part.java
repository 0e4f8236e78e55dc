package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.MixedLines;
import io.tidemark.cli.input.Pieces;
import io.tidemark.cli.input.RecordHashes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The records of a file between two of its prefixes. Each run that writes them uses the same producer and partitions.
 *
 * @param from what was loaded before; empty for the first part of a file
 * @param milestones some of {@link RecordHashes#milestones}, by their position in that list. They tell most other files
 *     apart without a pass over them.
 */
record Part(Optional<Prefix> from, Prefix to, SortedMap<Integer, String> milestones, Producer producer) {
    /**
     * Who writes a part.
     *
     * @param startOffsets where each partition ended before the first record. Partitions that were added later get none.
     * @param keepsPartitions whether the part was begun with --keep-partitions
     * @param splitsMixedLines false up to release 0.12.0, which stored a JSON line and the text around it as one record
     * @param maxRecordBytes present for a followed log, whose larger records are stored in pieces
     */
    record Producer(
            long id,
            short epoch,
            List<Long> startOffsets,
            boolean keepsPartitions,
            boolean splitsMixedLines,
            OptionalInt maxRecordBytes) {
        /** Returns what is stored for a record of the file. Each run must count the same records in a partition. */
        List<InputRecord> stored(InputRecord input) {
            List<InputRecord> records = splitsMixedLines ? MixedLines.split(input) : List.of(input);
            if (maxRecordBytes.isEmpty()) {
                return records;
            }
            return records.stream()
                    .flatMap(record -> Pieces.of(record, maxRecordBytes.getAsInt()).stream())
                    .toList();
        }

        /** Returns whether a record of the file is stored in pieces because of the limit of the topic. */
        boolean cuts(InputRecord input) {
            return input.record().payloadBytes() > maxRecordBytes.orElse(Integer.MAX_VALUE)
                    && stored(input).size() > MixedLines.split(input).size();
        }

        /** Each run must choose the same partition, so only the record and its number decide. */
        int partitionOf(long number, InputRecord input) {
            int partitions = startOffsets.size();
            // A file that is only compared with this part can have any partitions.
            int exported = input.exportedPartition().orElse(partitions);
            if (keepsPartitions && exported < partitions) {
                return exported;
            }
            return input.record().partitionByKey(partitions).orElse((int) ((number - 1) % partitions));
        }

        static Producer decode(JsonNode checkpoint) {
            return new Producer(
                    checkpoint.path("producer_id").asLong(),
                    checkpoint.path("producer_epoch").shortValue(),
                    checkpoint
                            .path("start_offsets")
                            .valueStream()
                            .map(JsonNode::asLong)
                            .toList(),
                    checkpoint.path("keeps_partitions").asBoolean(),
                    checkpoint.path("splits_mixed_lines").asBoolean(),
                    checkpoint.has("max_record_bytes")
                            ? OptionalInt.of(checkpoint.path("max_record_bytes").asInt())
                            : OptionalInt.empty());
        }
    }

    /** Returns the part that ends with the last hashed record. */
    static Part of(Optional<Prefix> from, RecordHashes file, LastValue.Growth growth, Producer producer) {
        SortedMap<Integer, String> milestones = new TreeMap<>();
        List<String> all = file.milestones();
        for (int i = 0; i < all.size(); i++) {
            if (i == 0 || 1L << i > from.map(Prefix::records).orElse(0L)) {
                milestones.put(i, all.get(i));
            }
        }
        return new Part(from, Prefix.of(file, growth), milestones, producer);
    }

    /** Returns what this part has of the record with this number. */
    Optional<InputRecord> share(long number, InputRecord record) {
        Optional<InputRecord> inside = to.inside(number, record);
        return from.isEmpty() ? inside : inside.flatMap(old -> from.get().after(number, old));
    }

    /** Returns whether it is certain that neither of the two files begins with the other. */
    boolean differsFrom(RecordHashes file) {
        List<String> others = file.milestones();
        return milestones.headMap(others.size()).entrySet().stream()
                .anyMatch(milestone -> !milestone.getValue().equals(others.get(milestone.getKey())));
    }

    /** Returns whether the file may end inside this part, if it has all records before the part. */
    boolean mayContainEndOf(RecordHashes file) {
        // A file with one record has no milestone, and would resemble all others.
        boolean resembles =
                (file.count() == 1 && from.isEmpty()) ? file.all().equals(milestones.get(0)) : !differsFrom(file);
        return to.records() >= file.count() && resembles;
    }

    /** Returns whether it is certain that the file has four or more records in common with this part's file. */
    boolean sharesBeginningWith(RecordHashes file) {
        List<String> others = file.milestones();
        return milestones.headMap(others.size()).entrySet().stream()
                .anyMatch(milestone ->
                        milestone.getKey() > 1 && milestone.getValue().equals(others.get(milestone.getKey())));
    }

    ObjectNode encode() {
        ObjectNode checkpoint = JsonNodeFactory.instance.objectNode();
        // Release 0.3.0 writes a whole file for a checkpoint with records_sha256, so a later part must not have it.
        from.ifPresentOrElse(
                prefix -> checkpoint.set("from", prefix.encode()), () -> checkpoint.put("records_sha256", to.hash()));
        checkpoint.set("to", to.encode());
        ObjectNode hashes = checkpoint.putObject("milestones");
        milestones.forEach((position, hash) -> hashes.put(position.toString(), hash));
        checkpoint.put("producer_id", producer.id()).put("producer_epoch", producer.epoch());
        producer.startOffsets().forEach(checkpoint.putArray("start_offsets")::add);
        if (producer.keepsPartitions()) {
            checkpoint.put("keeps_partitions", true);
        }
        if (producer.splitsMixedLines()) {
            checkpoint.put("splits_mixed_lines", true);
        }
        producer.maxRecordBytes().ifPresent(bytes -> checkpoint.put("max_record_bytes", bytes));
        return checkpoint;
    }

    static Part decode(JsonNode checkpoint) {
        SortedMap<Integer, String> milestones = new TreeMap<>();
        for (Map.Entry<String, JsonNode> milestone :
                checkpoint.path("milestones").properties()) {
            milestones.put(
                    Integer.parseInt(milestone.getKey()), milestone.getValue().asText());
        }
        return new Part(
                Optional.ofNullable(checkpoint.get("from")).map(Prefix::decode),
                Prefix.decode(checkpoint.path("to")),
                milestones,
                Producer.decode(checkpoint));
    }
}
