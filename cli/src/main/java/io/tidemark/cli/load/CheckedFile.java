package io.tidemark.cli.load;

import io.tidemark.cli.input.InputFile;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.schemas.record.RecordPart;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the first pass has checked of a file.
 *
 * @param bytes how much of the file that is
 * @param growth how its last record can still change
 * @param startOption the --date or --year of the load
 * @param schemas what its keys and values are encoded with
 */
record CheckedFile(
        SourceFile source,
        InputFile content,
        RecordHashes hashes,
        long bytes,
        LastValue.Growth growth,
        Optional<String> startOption,
        Map<RecordPart, FileEncoder.Choice> schemas) {
    /** Takes the records of a file. The first one has the number 1. */
    interface RecordSink {
        void accept(long number, InputRecord record);
    }

    String name() {
        return source.name();
    }

    boolean isUndated() {
        return content.firstUndatedTime().isPresent();
    }

    boolean isFollowed() {
        return content.options().isFollowed();
    }

    /** Returns whether the file is the followed output of a service, whose content must not end the load. */
    boolean isFollowedLog() {
        return isFollowed() && content.acceptsText();
    }

    /** Returns whether the file is a pipe with hashes of its own, so that it repeats no other pipe. */
    boolean isUniquePipe() {
        return source.isPipe() && position().isEmpty() && !hashes.salt().isEmpty();
    }

    InputSummary summary() {
        return content.summary();
    }

    /** Returns where an export begins in its source, or an empty text. */
    String position() {
        return hashes.first().exportedPosition();
    }

    /** Returns the file with hashes that only its path and its time of change give. Each pipe gets new ones. */
    CheckedFile asSnapshot() {
        return source.isPipe() ? withSalt(UUID.randomUUID().toString()) : asSnapshotOf(source.modified());
    }

    CheckedFile asSnapshotOf(Instant modified) {
        return withSalt(SourceFile.pathHash(source.path()) + modified);
    }

    /** Returns the file with the hashes by which the checkpoints know it. */
    CheckedFile asKnownTo(LoadHistory history) {
        if (!position().isEmpty()
                && history.hasMark(Origin.exported(this))
                && !history.hasMark(Origin.exported(this) + position())) {
            return hashes.salt().equals(position()) ? this : withSalt(position());
        }
        Origin origin = Origin.of(this);
        return hashes.salt().isEmpty() && !source.isPipe() && history.hasMark(origin.salted())
                ? withSalt(origin.directory())
                : this;
    }

    CheckedFile withSalt(String salt) {
        RecordHashes own = new RecordHashes(salt);
        content.read(own::add);
        return new CheckedFile(source, content, own, bytes, growth, startOption, schemas);
    }

    void read(RecordSink sink) {
        AtomicLong number = new AtomicLong();
        content.read(record -> sink.accept(number.incrementAndGet(), record));
    }
}
