package io.tidemark.cli.load;

import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.RecordHashes;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys by which the checkpoints tell in which directories a first line was loaded. They stay equal when a file
 * grows or is renamed. Checkpoints have only their {@link OldFiles#mark marks}; those of pipes, and up to release
 * 0.4.0, have none.
 *
 * <p>Hashes lack the offsets of an export. So the first export with a beginning gets the plain hashes, and each that
 * has an equal first record at another position gets that position as its salt.
 */
record Origin(String beginning, String directory) {
    static Origin of(CheckedFile file) {
        InputRecord first = file.hashes().first();
        return new Origin(
                (first.hasOwnTime() ? first.record().timestampMs() : -1) + "\n" + first.firstLine(),
                SourceFile.pathHash(file.source().log().resolveSibling("")));
    }

    /** Returns the key that says: in this directory, files with this beginning have plain hashes. */
    String plain() {
        return beginning + "\nplain in " + directory;
    }

    /** Returns the key that says: in this directory, files with this beginning have it as the salt of their hashes. */
    String salted() {
        return beginning + "\nsalted in " + directory;
    }

    /** Returns the key that says: the checkpoints know the position of an export with this first record. */
    static String exported(CheckedFile file) {
        RecordHashes first = new RecordHashes();
        first.add(file.hashes().first());
        return "exported " + first.all();
    }

    /** Returns the keys for a checkpoint about this file. */
    static List<String> keysOf(CheckedFile file) {
        Origin origin = of(file);
        String salt = file.hashes().salt();
        List<String> keys = new ArrayList<>();
        if (salt.equals(origin.directory)) {
            keys.add(origin.salted());
        } else if (salt.isEmpty() && !file.source().isPipe()) {
            keys.addAll(List.of(origin.beginning, origin.plain()));
        }
        if (!file.position().isEmpty()) {
            keys.addAll(
                    List.of(exported(file), exported(file) + (salt.equals(file.position()) ? "" : file.position())));
        }
        return keys;
    }
}
