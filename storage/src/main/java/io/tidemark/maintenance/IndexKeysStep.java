package io.tidemark.maintenance;

import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.ObjectId;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.keyindex.KeyFileReader;
import io.tidemark.partition.keyindex.KeyFileWriter;
import io.tidemark.partition.keyindex.SegmentKeys;
import io.tidemark.partition.keyindex.UnreadableKeyFileException;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintenance step that keeps the key files of a topic with {@code tidemark.key.index}. One instance for each run. Thread-safe. */
final class IndexKeysStep implements MaintenanceStep {

    /** A visit reads as many offsets as were merged since the last one, and this much more. So old data catches up. */
    static final long EXTRA_BYTES = 256 << 20;

    /** A file with the hashes of removed records is written again at this age. */
    static final Duration REBUILD_AGE = Duration.ofDays(1);

    /** A new file takes in the one before it, if that has fewer entries than this, or than {@link #GROWTH} times its own. */
    private static final int SMALL_ENTRIES = 131_072;

    private static final int GROWTH = 4;

    /** Each file of a join needs a buffer. */
    private static final int MAX_JOINED = 16;

    private static final Logger LOG = LoggerFactory.getLogger(IndexKeysStep.class);

    private final ItemStore items;
    private final ObjectStore objects;
    private final RuntimeEnvironment environment;
    private final long memoryBytes;
    private final boolean isRequested;
    private final BooleanSupplier isPaused;
    private final Map<PartitionId, Work> unfinished = new ConcurrentHashMap<>();

    /**
     * @param isRequested whether an operator has named this step. It then goes on until the run ends, and checks each file.
     * @param isPaused is asked before files are deleted. In a pause, they stay for a later sweep.
     */
    IndexKeysStep(
            ItemStore items,
            ObjectStore objects,
            RuntimeEnvironment environment,
            long memoryBytes,
            boolean isRequested,
            BooleanSupplier isPaused) {
        this.items = items;
        this.objects = objects;
        this.environment = environment;
        this.memoryBytes = memoryBytes;
        this.isRequested = isRequested;
        this.isPaused = isPaused;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.INDEX_KEYS;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        // A topic without the config pays no request. If the config was removed, the sweep deletes the index.
        TopicConfig config = job.topic().config();
        if (job.head().offsets().merged() == 0
                || !(config.hasKeyIndex() || config.overrides().containsKey(TopicConfig.KEY_INDEX))) {
            return MaintenanceStepResult.idle();
        }
        Work work = Optional.ofNullable(unfinished.remove(job.partition()))
                .filter(last -> last.job.equals(job))
                .orElseGet(() -> new Work(job));
        MaintenanceStepResult result;
        if (config.hasKeyIndex()) {
            result = work.next();
        } else {
            result = work.deleteIndex();
        }
        if (result instanceof MaintenanceStepResult.Done done && done.more()) {
            unfinished.put(job.partition(), work);
        }
        return result;
    }

    /** The calls for one partition. Each writes the list at most once. */
    private final class Work {

        private final MaintenanceStepInput job;
        private final long start;
        private final long merged;
        private final Set<KeyFile> unchecked = new LinkedHashSet<>();

        /** The files that may have hashes of records that a compaction or an erasure has removed. */
        private final Set<ObjectId> stale = new HashSet<>();

        private KeyFileList list;
        private long newOffsets;
        private long extraBytes = isRequested ? Long.MAX_VALUE : EXTRA_BYTES;

        Work(MaintenanceStepInput job) {
            this.job = job;
            this.start = KeyFileList.startOf(job.head().offsets());
            this.merged = job.head().offsets().merged();
            this.list = KeyFileList.read(items, job.partition());
            this.newOffsets = merged - list.merged();
            unchecked.addAll(isRequested ? list.files() : List.of());
            findStale();
        }

        /** Each change gives a segment a new object id. The run that has chosen the id can use it until it ends. */
        private void findStale() {
            long end = list.files().isEmpty() ? start : job.head().offsets().thinned();
            LogIterator.ofSegments(items, job.partition(), start, end).forEachRemaining(segment -> {
                long changedMs = segment.object().timeMs() + MaintenanceRunner.MAX_RUN_TIME.toMillis();
                for (KeyFile file : list.files()) {
                    if (file.hasObject()
                            && file.from() <= segment.lastOffset()
                            && segment.beginOffset() < file.end()
                            && file.builtMs() < changedMs) {
                        stale.add(file.id());
                    }
                }
            });
        }

        private boolean isStale(KeyFile file) {
            return file.isHalfRebuilt() || stale.contains(file.id());
        }

        MaintenanceStepResult next() {
            try {
                return change();
            } catch (UnreadableKeyFileException e) {
                LOG.warn(
                        "rebuilding a key file, topic={} partition={} reason={}",
                        job.topic().name(),
                        job.partition().partition(),
                        e.getMessage());
                return replace(List.of(e.file()), List.of());
            }
        }

        private MaintenanceStepResult change() {
            List<KeyFile> useless = list.files().stream()
                    .filter(file -> file.end() <= start || (file.isGap() && unchecked.contains(file)))
                    .toList();
            if (!useless.isEmpty()) {
                return replace(useless, List.of());
            }
            long gap = list.files().size() < KeyFileList.MAX_FILES - 1
                    ? list.firstUnlisted(start, job.head().offsets().dropped())
                    : merged;
            Optional<KeyFile> outdated = list.files().stream()
                    .filter(file -> isStale(file) || (file.hasObject() && file.from() < start))
                    // Each erasure makes many files due at once. The last of them must get its turn too.
                    .min(Comparator.comparing(this::dueOf)
                            .thenComparingLong(file -> file.id().timeMs()));
            if (gap >= merged
                    && outdated.filter(file -> !dueOf(file).isAfter(job.now())).isEmpty()) {
                return checkFiles()
                        ? new MaintenanceStepResult.Idle(outdated.map(this::dueOf))
                        : MaintenanceStepResult.Unfinished.INSTANCE;
            }
            if (extraBytes <= 0) {
                return MaintenanceStepResult.idleUntil(job.now().plusMillis(1));
            }
            if (gap < merged) {
                return build(
                        gap,
                        list.files().stream()
                                .mapToLong(KeyFile::from)
                                .filter(from -> from > gap)
                                .findFirst()
                                .orElse(merged),
                        Optional.empty());
            }
            KeyFile file = outdated.orElseThrow();
            if (isStale(file)) {
                return build(Math.max(start, file.from()), file.end(), outdated);
            }
            KeyFile trimmed = newWriter().write(List.of(entriesOf(file)), start, file.end(), file.builtMs());
            return replace(List.of(file), List.of(trimmed));
        }

        private Instant dueOf(KeyFile file) {
            return Instant.ofEpochMilli(
                            isStale(file) ? file.builtMs() : file.id().timeMs())
                    .plus(REBUILD_AGE);
        }

        /** Reads the files that are still to be checked. Returns false if the time is over before that. */
        private boolean checkFiles() {
            for (KeyFile file : list.files()) {
                if (unchecked.remove(file)) {
                    if (isOver()) {
                        return false;
                    }
                    entriesOf(file).forEachRemaining((long _) -> {});
                }
            }
            return true;
        }

        /** @param old the file that has these offsets now */
        private MaintenanceStepResult build(long from, long wantedEnd, Optional<KeyFile> old) {
            KeyFileWriter writer = newWriter();
            SegmentKeys keys = new SegmentKeys(items, objects, job.partition(), memoryBytes);
            long end = keys.read(from, wantedEnd, this::spend);
            List<KeyFile> joined = keys.isDamaged() ? List.of() : filesToJoin(from, end, keys.count());
            long builtMs = joined.stream()
                    .filter(this::isStale)
                    .mapToLong(KeyFile::builtMs)
                    .min()
                    .orElse(writer.id().timeMs());
            long first = joined.isEmpty() ? from : Math.max(start, joined.get(0).from());
            KeyFile built;
            if (keys.isDamaged()) {
                built = new KeyFile(writer.id(), from, end, -1, 0, builtMs);
            } else {
                built = writer.write(
                        Stream.concat(joined.stream().map(this::entriesOf), Stream.of(keys.sorted()))
                                .toList(),
                        first,
                        end,
                        builtMs);
            }
            if (joined.stream().anyMatch(this::isStale)) {
                stale.add(built.id());
            }
            Optional<KeyFile> rest = old.filter(file -> end < file.end()).map(file -> file.halfRebuiltTo(end));
            return replace(
                    Stream.concat(joined.stream(), old.stream()).toList(),
                    Stream.concat(Stream.of(built), rest.stream()).toList());
        }

        private boolean spend(List<BatchByteRange> read) {
            if (newOffsets <= 0) {
                extraBytes -= BatchLoader.sizeBytes(read);
            }
            newOffsets = Math.max(0, newOffsets)
                    - (read.getLast().lastOffset() + 1 - read.get(0).baseOffset());
            return extraBytes > 0 && !isOver();
        }

        /** Returns the files right before new entries that become one file with them, lowest first. */
        private List<KeyFile> filesToJoin(long from, long end, int count) {
            List<KeyFile> joined = new ArrayList<>();
            long first = from;
            long entries = count;
            for (int i = list.files().size() - 1;
                    i >= 0 && first % KeyFile.MAX_OFFSETS > 0 && joined.size() < MAX_JOINED;
                    i--) {
                KeyFile file = list.files().get(i);
                if (file.end() == first
                        && !file.isGap()
                        // A join with the rest of a rebuild would begin that again.
                        && !file.isHalfRebuilt()
                        && (end % KeyFile.MAX_OFFSETS == 0
                                || file.entries() < Math.max(SMALL_ENTRIES, GROWTH * entries))) {
                    joined.add(0, file);
                    first = file.from();
                    entries += file.entries();
                }
            }
            return joined;
        }

        private MaintenanceStepResult replace(List<KeyFile> old, List<KeyFile> added) {
            List<KeyFile> files = Stream.concat(
                            list.files().stream().filter(file -> !old.contains(file)), added.stream())
                    .sorted(Comparator.comparingLong(KeyFile::from))
                    .toList();
            Optional<KeyFileList> written = new KeyFileList(job.topic().name().value(), merged, files, list.stored())
                    .write(items, job.partition());
            if (written.isEmpty()) {
                return new MaintenanceStepResult.Skipped("another run has changed the key index");
            }
            list = written.get();
            delete(old.stream()
                    .filter(file -> added.stream().noneMatch(kept -> kept.id().equals(file.id()))));
            return new MaintenanceStepResult.Done(job.head(), true);
        }

        MaintenanceStepResult deleteIndex() {
            if (list.stored().isEmpty()) {
                return MaintenanceStepResult.idle();
            }
            items.delete(KeyFileList.key(job.partition()), List.of());
            delete(list.files().stream());
            return new MaintenanceStepResult.Done(job.head(), false);
        }

        private void delete(Stream<KeyFile> files) {
            List<String> keys = files.filter(KeyFile::hasObject)
                    .map(file -> KeyFile.objectKey(job.partition(), file.id()))
                    .toList();
            if (!keys.isEmpty() && !isPaused.getAsBoolean()) {
                objects.delete(keys);
            }
        }

        private PrimitiveIterator.OfLong entriesOf(KeyFile file) {
            return new KeyFileReader(objects, job.partition(), file, _ -> {}).entriesFrom(start);
        }

        private KeyFileWriter newWriter() {
            return new KeyFileWriter(
                    objects, job.partition(), ObjectId.create(items.now(environment.clock()), environment.random()));
        }

        private boolean isOver() {
            return !environment.clock().instant().isBefore(job.end());
        }
    }
}
