package io.tidemark.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.Condition.Target;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.wire.EndOffset;
import io.tidemark.wire.WireJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** What a read has seen. It vouches only for that. */
final class Witness implements Condition.Basis {
    boolean hasEnded;
    boolean hasGivenARecord;
    boolean hasLost;

    /** The program may have decided on an earlier loop over the same read. So the end offsets of that loop count. */
    AtomicReference<Optional<Witness>> firstLoop = new AtomicReference<>(Optional.empty());

    private final Cursor start;
    private final boolean isSplit;
    private final boolean hasKey;
    private final Set<Integer> partitions;
    private final Set<Optional<String>> keys = new HashSet<>();
    private List<EndOffset> ends = List.of();
    private Optional<String> topicId = Optional.empty();

    Witness(Cursor start, boolean isSplit) {
        this.isSplit = isSplit;
        this.start = start;
        this.hasKey = start.query().has("key") || start.query().has("exact_key");
        this.partitions = new HashSet<>(start.seen().keySet());
    }

    void see(Page page) {
        if (page.fields().endOffsets().isPresent()) {
            ends = page.fields().endOffsets().get();
            topicId = page.fields().topicId();
            firstLoop.updateAndGet(first -> first.or(() -> Optional.of(this)));
        }
        if (!hasKey) {
            return;
        }
        for (ReadRecord record : page.records()) {
            partitions.add(record.partition());
            keys.add(record.key().stored().map(Base64.getEncoder()::encodeToString));
        }
    }

    @Override
    public Condition conditionFor(Target target) {
        requireWholeRead(target);

        List<Integer> found = hasKey
                ? List.copyOf(partitions)
                : ends.stream().map(EndOffset::partitionId).toList();
        String cure = hasKey ? "All writers of a key must choose the same partition" : "Specify a key or a partition";
        require(found.size() <= 1, "has several partitions, and a condition covers one. " + cure);
        Optional<Integer> partition = target.partition(found.stream().findFirst());
        ObjectNode fields = Json.object().put("scope", hasKey ? "key" : "partition");
        Witness first = firstLoop.get().orElse(this);
        ArrayNode offsets = fields.put("topic_id", first.topicId.orElse(null)).putArray("end_offsets");
        ends.stream()
                .map(EndOffset::partitionId)
                .filter(each -> partition.map(each::equals).orElse(true))
                .forEach(each -> offsets.add(WireJson.tree(new EndOffset(each, first.endOf(each)))));
        return new Condition(fields, partition);
    }

    /** Returns 0 for a partition that was added after this loop. */
    private long endOf(int partition) {
        return ends.stream()
                .filter(end -> end.partitionId() == partition)
                .mapToLong(EndOffset::offset)
                .findFirst()
                .orElse(0);
    }

    private void requireWholeRead(Target target) {
        ObjectNode query = start.query();
        require(start.topic().equals(target.topic()), "is for the topic " + start.topic() + ", not " + target.topic());
        require(!isSplit, "covers only a split, so it has not seen all records");
        require(
                Stream.of("to", "search", "regex", "exclude", "contains", "where", "filters")
                                .noneMatch(query::hasNonNull)
                        && query.path("isolation_level").asText().equals("read_committed"),
                "must read committed records, and have no end, search or filters");
        require(
                !start.isBackward() || start.isCaughtUp(),
                "goes backward from a cursor, so it has not seen the newest records. Pass the first read");
        require(!hasLost, "has lost records");
        require(
                hasEnded || (start.isBackward() && hasGivenARecord),
                "has not reached its end. Only a newest-first read may stop after a record");
        if (hasKey) {
            String text = query.path("key").asText();
            String base64 = query.path("exact_key")
                    .asText(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
            Optional<String> key = target.keys().iterator().next();
            require(
                    target.keys().size() == 1
                            && key.filter(own -> own.equals(base64) || text.equals("base64:" + own))
                                    .isPresent(),
                    "selects one key, so each record of the write must have that key, and the key"
                            + " cannot have a schema");
            require(
                    target.keys().containsAll(keys),
                    "has found the key in a different encoding, such as with quotes or a schema."
                            + " A condition would miss those records");
        }
    }

    private static void require(boolean holds, String flaw) {
        if (!holds) {
            throw new IllegalArgumentException("The read in unlessChanged " + flaw + ".");
        }
    }
}
