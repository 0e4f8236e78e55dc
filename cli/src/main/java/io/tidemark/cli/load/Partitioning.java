package io.tidemark.cli.load;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.InputSummary;

/** How a run chooses the partition of a record, and what it must refuse for that. */
enum Partitioning {
    BY_KEY,
    AS_EXPORTED;

    /** Thrown if another run has chosen the other way for a file. */
    static final class MixedException extends CommandFailure {
        private static final long serialVersionUID = 1L;

        MixedException(Part.Producer earlier) {
            super("The load of this file, or of one with the same records, began "
                    + (earlier.keepsPartitions() ? "with" : "without")
                    + " --keep-partitions. Use the same option now, or load into a new topic.");
        }
    }

    /** Throws unless each record has a partition in a topic with so many partitions. */
    void requireFits(InputSummary records, int partitions) {
        if (this == BY_KEY) {
            return;
        }
        if (records.lineWithoutPartition().isPresent()) {
            throw new CommandFailure("line " + records.lineWithoutPartition().getAsLong()
                    + ": --keep-partitions requires records that tidemark read has exported, with their"
                    + " partition_id. Load such a file without --time and --key.");
        }
        if (records.highestPartition() >= partitions) {
            throw new CommandFailure("It has records for partition " + records.highestPartition()
                    + ", but the topic's last partition is " + (partitions - 1)
                    + ". The topic needs as many partitions as the exported one."
                    + " Pass --partitions to load for a new topic, or to topics configure for an existing one.");
        }
    }

    /** With both ways in one file, a key would be in two partitions, and its records would have no order. */
    void requireSameAs(Part.Producer earlier) {
        if (earlier.keepsPartitions() != (this == AS_EXPORTED)) {
            throw new MixedException(earlier);
        }
    }
}
