package io.tidemark.ops.audit;

import io.tidemark.layout.Lease;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import java.util.Comparator;
import java.util.List;

/** Checks the share items of one partition. Each is read in one piece, so running workers cause no false alarm. */
record QueueAudit(ItemStore items, PartitionUnderAudit partition, AuditReportBuilder findings) {
    private static final int ITEMS_PER_QUERY = 100;

    void check() {
        new ItemIterator(items, ShareItem.range(partition.id(), ITEMS_PER_QUERY)).forEachRemaining(entry -> {
            String where = partition.name() + " " + entry.key().sortKey();
            findings.decode(where, () -> ShareItem.decode(entry.key(), entry.item()))
                    .ifPresent(share -> check(where, share));
        });
    }

    private void check(String where, ShareItem share) {
        List<Lease> leases = share.leases().values().stream()
                .sorted(Comparator.comparingLong(Lease::first))
                .toList();
        if (share.count() != leases.size() || share.span() != ShareItem.spanOf(leases)) {
            findings.add(
                    AuditRule.QUEUE_IS_CONSISTENT,
                    where,
                    "the counters say " + share.count() + " leases of " + share.span() + " offsets, but there are "
                            + leases.size() + " of " + ShareItem.spanOf(leases));
        }
        if (isAheadOfTheLog(share)) {
            findings.add(
                    AuditRule.QUEUE_IS_CONSISTENT,
                    where,
                    "the queue is at offset " + share.next() + ", above the high watermark");
        }
        for (int i = 0; i < leases.size(); i++) {
            long limit = i + 1 < leases.size() ? leases.get(i + 1).first() : share.next();
            if (leases.get(i).end() > limit) {
                findings.add(
                        AuditRule.QUEUE_IS_CONSISTENT,
                        where,
                        "the lease from offset " + leases.get(i).first() + " must end before offset " + limit);
            }
        }
    }

    /** The partition may have grown since the audit has read its head. So only a later read proves the error. */
    private boolean isAheadOfTheLog(ShareItem share) {
        ItemKey key = PartitionHead.key(partition.id());
        return share.next() > partition.offsets().high()
                && items.get(key)
                        .flatMap(item -> findings.decode(partition.name(), () -> PartitionHead.decode(key, item)))
                        .filter(head -> share.next() > head.offsets().high())
                        .isPresent();
    }
}
