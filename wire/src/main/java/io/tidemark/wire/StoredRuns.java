package io.tidemark.wire;

import java.util.List;

/**
 * Where the records of a binary produce request have been stored.
 *
 * @param runs The runs of each partition, in request order. The records for one partition fill its runs one by one.
 * @param partitionIds The partition of each record, in request order. Absent if all records have the same partition.
 */
public record StoredRuns(List<StoredRun> runs, @OmitEmpty List<Integer> partitionIds) {}
