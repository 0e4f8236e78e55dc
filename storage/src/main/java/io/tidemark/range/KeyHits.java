package io.tidemark.range;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.ObjectId;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.keyindex.KeyFileReader;
import io.tidemark.partition.keyindex.UnreadableKeyFileException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;

/**
 * Asks the key files of one partition where some hashes are. It keeps the answer for a window of offsets, which stays true for
 * later snapshots. Used by one thread at a time.
 */
final class KeyHits {

    private static final int LOOKUPS_AT_ONCE = 48;

    /** The hits of a rare key can lie on both sides of the border between two chunks. */
    private static final int FIRST_CHUNKS = 2;

    /** The hits of a frequent key are read in pieces of the size of a block. */
    private static final int LATER_CHUNKS = 8;

    /** Where at least one record in so many is a hit, a scan is cheaper than the index. */
    private static final int DENSE = 16;

    /** Such a scan goes this many times as far as the window, or as the scan right before it. */
    private static final int SCAN_GROWTH = 4;

    private final List<Long> hashes;
    private final Executor executor;
    private final ReadBudget budget;
    private final Set<ObjectId> unreadable = ConcurrentHashMap.newKeySet();
    private Optional<KeyFileList> list = Optional.empty();
    private Offsets window = Offsets.forward(0, 0);

    /** In the direction of the read. */
    private long[] hits = {};

    private boolean isFrequent;
    private long scannedOffsets;

    /** The next offsets of a read: either their hits are known, or they must be scanned. */
    record Window(Offsets offsets, boolean isIndexed) {}

    KeyHits(Set<Long> hashes, Executor executor, ReadBudget budget) {
        this.hashes = hashes.stream().sorted().toList();
        this.executor = executor;
        this.budget = budget;
    }

    /** Returns whether the last window has ended early, because it had so many hits. */
    boolean isFrequent() {
        return isFrequent;
    }

    /** Returns the hits among offsets of the window, in the direction of the read. */
    LongStream in(Offsets offsets) {
        return Arrays.stream(hits).filter(offsets::contains);
    }

    void readList(PartitionSnapshot snapshot) {
        list = Optional.of(list.orElseGet(snapshot::readKeyFiles));
    }

    /** @param wanted offsets of segments */
    Window next(PartitionSnapshot snapshot, Offsets wanted) {
        for (int tries = 1; !window.contains(wanted.next()); tries++) {
            readList(snapshot);
            List<KeyFile> files = list.orElseThrow().files().stream()
                    .filter(file -> !file.isGap()
                            && !unreadable.contains(file.id())
                            && wanted.overlaps(file.from(), file.end() - 1))
                    .sorted(Comparator.comparingLong(file -> wanted.isBackward() ? -file.from() : file.from()))
                    .limit(isFrequent ? 1 : LOOKUPS_AT_ONCE / Math.max(3, hashes.size()))
                    .toList();
            Offsets gap = files.isEmpty() || tries > PartitionReader.MAX_ATTEMPTS
                    ? wanted
                    : wanted.before(partOf(files.get(0), wanted));
            if (!gap.isEmpty()) {
                return new Window(gap, false);
            }
            lookUp(snapshot, files, wanted);
            widenIfDense();
        }
        return new Window(wanted.within(window), scannedOffsets == 0);
    }

    private void widenIfDense() {
        boolean isDense = isFrequent && (long) hits.length * DENSE >= window.count();
        scannedOffsets = isDense ? SCAN_GROWTH * Math.max(scannedOffsets, window.count()) : 0;
        window = new Offsets(window.from() - scannedOffsets, window.end() + scannedOffsets, window.isBackward());
    }

    private static Offsets partOf(KeyFile file, Offsets wanted) {
        return wanted.within(file.from(), file.end());
    }

    /** Moves the window to as many of the wanted offsets as the files cover without a gap. */
    private void lookUp(PartitionSnapshot snapshot, List<KeyFile> files, Offsets wanted) {
        int chunks = isFrequent ? LATER_CHUNKS : FIRST_CHUNKS;
        List<List<KeyFileReader.Hits>> found = WorkMemory.PROCESS.call(
                (long) files.size() * hashes.size() * chunks * KeyFile.CHUNK_BYTES,
                () -> ParallelTaskRunner.map(
                        executor, files, file -> find(snapshot, file, partOf(file, wanted), chunks)));
        if (found.stream().anyMatch(List::isEmpty)) {
            // Usually maintenance has just joined the file with others.
            list = Optional.empty();
        }
        Offsets rest = wanted;
        LongStream.Builder all = LongStream.builder();
        isFrequent = false;
        for (int i = 0;
                i < files.size()
                        && !isFrequent
                        && !found.get(i).isEmpty()
                        && partOf(files.get(i), wanted).contains(rest.next());
                i++) {
            Offsets known = partOf(files.get(i), wanted);
            for (KeyFileReader.Hits ofHash : found.get(i)) {
                known = known.within(ofHash.from(), ofHash.end());
                ofHash.offsets().forEach(all);
            }
            isFrequent = !known.equals(partOf(files.get(i), wanted));
            rest = rest.after(known.from(), known.end() - 1);
        }
        window = wanted.before(rest);
        int sign = wanted.isBackward() ? -1 : 1;
        int maxHits = chunks * KeyFile.CHUNK_ENTRIES;
        hits = all.build()
                .filter(window::contains)
                .map(offset -> sign * offset)
                .sorted()
                .limit(maxHits)
                .map(offset -> sign * offset)
                .toArray();
        if (hits.length == maxHits) {
            isFrequent = true;
            window = window.before(window.after(hits[maxHits - 1], hits[maxHits - 1]));
        }
    }

    /** Returns the hits of each hash; nothing if the file cannot be read. */
    private List<KeyFileReader.Hits> find(PartitionSnapshot snapshot, KeyFile file, Offsets wanted, int chunks) {
        try {
            KeyFileReader reader = new KeyFileReader(snapshot.objects(), snapshot.partition(), file, bytes -> {
                budget.spend(bytes);
                budget.reportSearched(bytes);
            });
            return ParallelTaskRunner.map(
                    executor,
                    hashes,
                    hash -> reader.find(hash, wanted.from(), wanted.end(), chunks, wanted.isBackward()));
        } catch (UnreadableKeyFileException _) {
            unreadable.add(file.id());
            return List.of();
        }
    }
}
