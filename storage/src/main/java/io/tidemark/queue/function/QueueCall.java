package io.tidemark.queue.function;

import static io.tidemark.queue.Acknowledgement.Type.ACCEPT;
import static io.tidemark.queue.Acknowledgement.Type.REJECT;
import static io.tidemark.queue.Acknowledgement.Type.RELEASE;

import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.QueueHandle.Settlement;
import io.tidemark.queue.ReceivedRecord;
import io.tidemark.queue.RecordLock;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A call with records of the queue. No other call shares its lock, so one that hangs holds up no other record.
 *
 * @param tooLarge the offsets of records that fit into no event
 * @param unsent the offsets of records that have not fitted into this one
 */
record QueueCall(RecordLock lock, List<DeliveredRecord> sent, List<Long> tooLarge, List<Long> unsent) implements Call {
    private static final Verdict TOO_LARGE = new Verdict(REJECT, Optional.of("The record is too large for an event."));

    private record Verdict(Acknowledgement.Type type, Optional<String> reason) {}

    /**
     * Creates the call for the records of one lock.
     *
     * @param capacity returns a record as the function gets it, or empty if it must go back to the queue
     */
    static QueueCall of(
            TopicName topic,
            List<ReceivedRecord> received,
            Function<DeliveredRecord, Optional<DeliveredRecord>> capacity) {
        QueueCall call = new QueueCall(received.get(0).lock(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        TopicPartition source = new TopicPartition(topic, call.lock.partition());
        for (ReceivedRecord each : received) {
            if (each.found().isTooLarge()) {
                call.tooLarge.add(each.offset());
            } else {
                DeliveredRecord stored = new DeliveredRecord(
                        source,
                        each.offset(),
                        each.found().timestampType(),
                        each.found().record());
                capacity.apply(stored.withDeliveryCount(each.deliveryCount()))
                        .ifPresentOrElse(call.sent::add, () -> call.unsent.add(each.offset()));
            }
        }
        return call;
    }

    /** Adds what the answer means for each record. */
    void settle(Response response, Settlement settlement) {
        List<Long> returned = new ArrayList<>(unsent);
        Map<Verdict, Set<Long>> offsets = new LinkedHashMap<>();
        for (int i = 0; i < sent.size(); i++) {
            long offset = sent.get(i).sourceOffset();
            if (response instanceof Response.Unavailable refusal && !refusal.isHandledOrFailed(i)) {
                returned.add(offset);
            } else {
                offsets.computeIfAbsent(verdict(response, i), _ -> new HashSet<>())
                        .add(offset);
            }
        }
        tooLarge.forEach(offset ->
                offsets.computeIfAbsent(TOO_LARGE, _ -> new HashSet<>()).add(offset));
        settlement.giveBack(lock, returned);
        offsets.forEach((verdict, named) ->
                settlement.add(new Acknowledgement(lock, verdict.type(), Optional.of(named), verdict.reason())));
    }

    private static Verdict verdict(Response response, int index) {
        return response.failureOf(index)
                .map(failed -> new Verdict(
                        failed.rejected().contains(index) ? REJECT : RELEASE, Optional.of(failed.reasonOf(index))))
                .orElse(new Verdict(ACCEPT, Optional.empty()));
    }
}
