package io.tidemark.simulation.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Simulated subscriber function. It fails on records whose value begins with "poison", and on all records while it is
 * set to broken. It remembers the handled records, so that a test can check their order. Used by one thread at a time.
 */
final class SimulatedFunction {
    /** The prefix of the values that pass the filter, if the subscription has one. */
    static final String WANTED = "p";

    private static final String POISON = WANTED + "oison";

    private final Random random;
    private final List<DeliveryOrSeek> history = new ArrayList<>();
    private final boolean hasFilter;
    private boolean isBroken;

    /** A delivery of records to the subscriber, or a seek of the subscription to another offset. */
    private sealed interface DeliveryOrSeek {
        int partition();

        record Called(int partition, long first, Set<Long> handled) implements DeliveryOrSeek {}

        record Moved(int partition, long offset) implements DeliveryOrSeek {}
    }

    SimulatedFunction(Random random, boolean hasFilter) {
        this.random = random;
        this.hasFilter = hasFilter;
    }

    /**
     * Returns a record value. About 1 in 25 values is a poison value, which always makes the simulated subscriber
     * function fail. A filter passes over a third of the other values.
     */
    static String value(Random random, String name) {
        return random.nextInt(25) == 0 ? POISON + name : (random.nextInt(3) == 0 ? "other" : WANTED) + name;
    }

    boolean wants(StoredRecord record) {
        return !hasFilter || record.value().orElseThrow().utf8().startsWith(WANTED);
    }

    void setBroken(boolean broken) {
        isBroken = broken;
    }

    /**
     * Notes that a user is about to move the subscription to {@code offset}. Call this before the move, so that
     * {@link #check} allows the records below that offset to be skipped.
     */
    void moved(int partition, long offset) {
        history.add(new DeliveryOrSeek.Moved(partition, offset));
    }

    /**
     * Returns an invoker that calls this simulated subscriber from the given process. The process can crash during the
     * call, or lose the response.
     */
    SubscriberInvoker calledBy(SimulatedProcess process) {
        return (_, records) -> {
            try {
                return process.callOutside(
                        new StoreCall(StoreCall.CallType.PUT_OBJECT, "function"), () -> handle(records));
            } catch (StoreUnavailableException e) {
                return new SubscriberInvoker.Response.Unavailable("lost", e.effect() == Effect.UNKNOWN);
            }
        };
    }

    SubscriberInvoker.Response handle(List<DeliveredRecord> records) {
        int partition = records.get(0).source().partition();
        List<Long> offsets = records.stream().map(DeliveredRecord::sourceOffset).toList();
        assertThat(offsets).isSorted().doesNotHaveDuplicates();
        assertThat(records).allMatch(delivered -> wants(delivered.record()));
        int bad = 0;
        while (!isBroken && bad < records.size() && !isPoison(records.get(bad))) {
            bad++;
        }
        history.add(new DeliveryOrSeek.Called(partition, offsets.get(0), Set.copyOf(offsets.subList(0, bad))));
        if (bad == records.size()) {
            return new SubscriberInvoker.Response.Handled();
        }
        boolean saysWhich = random.nextBoolean();
        return new SubscriberInvoker.Response.Failed(saysWhich ? Optional.of(bad) : Optional.empty(), "bad record");
    }

    private static boolean isPoison(DeliveredRecord delivered) {
        return delivered.record().value().orElseThrow().utf8().startsWith(POISON);
    }

    /**
     * Checks that the subscription delivered all records in order. A record is done when this function has handled it,
     * or when it is in the dead-letter topic. Each delivery must start only after all earlier records are done. Records
     * may be skipped only if a user moved the subscription to a later offset.
     *
     * @param committed offsets of all committed records that pass the filter, by partition
     * @param dead offsets of all records that went to the dead-letter topic, by partition
     */
    void check(Map<Integer, List<Long>> committed, Map<Integer, Set<Long>> dead) {
        committed.forEach((partition, offsets) -> {
            Set<Long> done = new HashSet<>(dead.getOrDefault(partition, Set.of()));
            Set<Long> sinceMove = new HashSet<>(done);
            long start = 0;
            for (DeliveryOrSeek event : history) {
                if (event.partition() == partition && event instanceof DeliveryOrSeek.Called called) {
                    assertThat(offsets.stream().filter(offset -> offset < called.first()))
                            .as("handled before offset %d of partition %d", called.first(), partition)
                            .allMatch(done::contains);
                    done.addAll(called.handled());
                    sinceMove.addAll(called.handled());
                } else if (event.partition() == partition && event instanceof DeliveryOrSeek.Moved moved) {
                    start = moved.offset();
                    done.addAll(offsets.stream()
                            .filter(offset -> offset < moved.offset())
                            .toList());
                    sinceMove = new HashSet<>(dead.getOrDefault(partition, Set.of()));
                }
            }
            long from = start;
            assertThat(offsets.stream().filter(offset -> offset >= from))
                    .as("handled in partition %d since it was moved to %d", partition, from)
                    .allMatch(sinceMove::contains);
        });
    }

    /** Returns, for each partition, how often this function was called or a user moved the subscription's offset. */
    Map<Integer, Long> calls() {
        return history.stream()
                .collect(Collectors.groupingBy(DeliveryOrSeek::partition, TreeMap::new, Collectors.counting()));
    }
}
