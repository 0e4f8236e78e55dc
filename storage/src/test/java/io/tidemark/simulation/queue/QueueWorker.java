package io.tidemark.simulation.queue;

import io.tidemark.common.RequestDeadline;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.Received;
import io.tidemark.queue.ReceivedRecord;
import io.tidemark.queue.RecordLock;
import io.tidemark.range.PageLimits;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Receives records and acknowledges them by their value. Sometimes it is slow, renews a lock, forgets its locks,
 * contradicts itself, or repeats old acknowledgements much later.
 */
final class QueueWorker implements Runnable {
    private static final int MISHAP_ONE_IN = 25;

    private final QueueSimulation simulation;
    private final FaultyProcess process;
    private final Random random;
    private final QueueModel model;
    private final List<Acknowledgement> old = new ArrayList<>();

    /** How many receives it makes before it acknowledges anything. That fills the share item. */
    private int hoards;

    QueueWorker(QueueSimulation simulation, Random random, int hoards) {
        this.simulation = simulation;
        this.process = simulation.faultyProcess();
        this.random = random;
        this.model = simulation.model();
        this.hoards = hoards;
    }

    @Override
    public void run() {
        int limit = hoards > 0 ? 1 : List.of(1, 5, 40).get(random.nextInt(3));
        List<Acknowledgement> unsent = List.of();
        while (!simulation.isOver()) {
            Optional<Received> answer = receive(unsent, limit);
            if (answer.isEmpty()) {
                simulation.pause(random.nextInt(1_000));
                continue;
            }
            simulation.pause(answer.get().retryAfter().toMillis());
            unsent = hoards-- > 0 ? List.of() : work(answer.get().records());
            if (!old.isEmpty() && isMishap()) {
                acknowledge(old.remove(random.nextInt(old.size())));
            }
        }
    }

    private Optional<Received> receive(List<Acknowledgement> acknowledgements, int limit) {
        long startMs = simulation.nowMs();
        // In a small page, a lease often has offsets that its worker is not sent.
        PageLimits page = new PageLimits(limit, random.nextInt(4) == 0 ? 300 : 100_000, _ -> 100, RequestDeadline.NONE);
        acknowledgements.forEach(model::sending);
        Optional<Received> answer = process.tryToGet(log -> log.queues()
                .receive(QueueSimulation.QUEUE, new Acknowledgements(acknowledgements, Optional.empty()), page));
        answer.ifPresent(received -> {
            QueueModel.require(received.records().size() <= limit, "a worker got too many records");
            for (int i = 0; i < acknowledgements.size(); i++) {
                model.answered(acknowledgements.get(i), received.results().get(i), startMs);
            }
            received.records().forEach(record -> {
                QueueModel.require(!simulation.hides(valueOf(record)), "an aborted record was delivered");
                model.received(record.lock(), record.offset(), record.deliveryCount(), startMs);
            });
        });
        return answer;
    }

    private void acknowledge(Acknowledgement acknowledgement) {
        long startMs = simulation.nowMs();
        model.sending(acknowledgement);
        process.tryToGet(log -> log.queues()
                        .acknowledge(
                                QueueSimulation.QUEUE,
                                new Acknowledgements(List.of(acknowledgement), Optional.empty())))
                .ifPresent(results -> model.answered(acknowledgement, results.get(0), startMs));
    }

    /** Returns the acknowledgements for the next receive. */
    private List<Acknowledgement> work(List<ReceivedRecord> records) {
        if (records.isEmpty()) {
            return List.of();
        }
        simulation.pause(isMishap() ? random.nextLong(2 * QueueSimulation.LOCK_MS) : random.nextInt(100));
        if (isMishap()) {
            acknowledge(new Acknowledgement(records.get(0).lock(), Acknowledgement.Type.RENEW, Optional.empty()));
            simulation.pause(random.nextLong(QueueSimulation.LOCK_MS));
        }
        Map<RecordLock, List<ReceivedRecord>> byLock = records.stream()
                .collect(Collectors.groupingBy(ReceivedRecord::lock, LinkedHashMap::new, Collectors.toList()));
        List<Acknowledgement> acknowledgements = new ArrayList<>();
        byLock.forEach((lock, some) -> acknowledgements.addAll(decide(lock, some)));
        if (records.stream().anyMatch(record -> valueOf(record).equals("poison"))) {
            return List.of();
        }
        old.addAll(acknowledgements);
        return isMishap() ? List.of() : acknowledgements;
    }

    private List<Acknowledgement> decide(RecordLock lock, List<ReceivedRecord> records) {
        Map<Acknowledgement.Type, Set<Long>> offsets = new EnumMap<>(Acknowledgement.Type.class);
        records.forEach(record -> offsets.computeIfAbsent(
                        QueueSimulation.verdict(valueOf(record), random), _ -> new HashSet<>())
                .add(record.offset()));
        if (offsets.size() == 1) {
            return List.of(new Acknowledgement(lock, offsets.keySet().iterator().next(), Optional.empty()));
        }
        Set<Long> released = offsets.getOrDefault(Acknowledgement.Type.RELEASE, Set.of());
        if (!released.isEmpty() && offsets.containsKey(Acknowledgement.Type.ACCEPT) && random.nextInt(5) == 0) {
            acknowledge(new Acknowledgement(lock, Acknowledgement.Type.RELEASE, Optional.of(released)));
            offsets.get(Acknowledgement.Type.ACCEPT).addAll(released);
        }
        return offsets.entrySet().stream()
                .map(entry -> new Acknowledgement(lock, entry.getKey(), Optional.of(entry.getValue())))
                .toList();
    }

    private static String valueOf(ReceivedRecord record) {
        return record.found().record().value().orElseThrow().utf8();
    }

    private boolean isMishap() {
        return random.nextInt(MISHAP_ONE_IN) == 0;
    }
}
