package io.tidemark.cli.client;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;

/**
 * The UTC offsets in a time zone file such as /etc/localtime (TZif, RFC 8536). Such a file does not contain the name of
 * its time zone, so the name can only be found by comparing offsets.
 *
 * @param offsets each UTC offset in seconds, keyed by the epoch second from which it applies
 * @param laterOffset the standard offset after the last transition in the file
 * @param hasLaterDst whether daylight saving time continues after the last transition in the file
 */
record ZoneFile(NavigableMap<Long, Integer> offsets, ZoneOffset laterOffset, boolean hasLaterDst) {
    private static final int MAGIC = 0x545a6966;
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int BYTES_BEFORE_COUNTS = 20;
    private static final int TYPE_BYTES = 6;

    /** The header of a data block, which gives the number of entries of each kind in that block. */
    private record Counts(int utcFlags, int standardFlags, int leapSeconds, int transitions, int types, int nameBytes) {
        static Counts read(ByteBuffer file) {
            file.position(file.position() + BYTES_BEFORE_COUNTS);
            return new Counts(file.getInt(), file.getInt(), file.getInt(), file.getInt(), file.getInt(), file.getInt());
        }

        int blockBytes(int timeBytes) {
            return transitions * (timeBytes + 1)
                    + types * TYPE_BYTES
                    + nameBytes
                    + leapSeconds * (timeBytes + 4)
                    + standardFlags
                    + utcFlags;
        }
    }

    /** Returns empty if the path is not a valid time zone file. */
    static Optional<ZoneFile> read(Path path) throws IOException {
        if (!Files.isRegularFile(path) || Files.size(path) > MAX_FILE_BYTES) {
            return Optional.empty();
        }
        try {
            return decode(ByteBuffer.wrap(Files.readAllBytes(path)));
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * A file has three parts: a data block with 32-bit times, which is skipped, a data block with 64-bit times, and a
     * POSIX {@code TZ} string for the times after the last transition.
     */
    private static Optional<ZoneFile> decode(ByteBuffer file) {
        if (file.getInt(0) != MAGIC) {
            return Optional.empty();
        }
        int oldBlockBytes = Counts.read(file).blockBytes(Integer.BYTES);
        Counts counts = Counts.read(file.position(file.position() + oldBlockBytes));
        int times = file.position();
        int typeNumbers = times + counts.transitions() * Long.BYTES;
        int types = typeNumbers + counts.transitions();
        NavigableMap<Long, Integer> offsets = new TreeMap<>();
        offsets.put(Long.MIN_VALUE, file.getInt(types));
        for (int i = 0; i < counts.transitions(); i++) {
            int type = Byte.toUnsignedInt(file.get(typeNumbers + i));
            offsets.put(file.getLong(times + i * Long.BYTES), file.getInt(types + type * TYPE_BYTES));
        }
        file.position(times + counts.blockBytes(Long.BYTES));
        String later = StandardCharsets.US_ASCII.decode(file).toString().strip();
        Matcher standard = MachineZone.POSIX_OFFSET.matcher(later);
        if (!standard.lookingAt()) {
            return Optional.empty();
        }
        return Optional.of(new ZoneFile(offsets, MachineZone.offsetOf(standard), standard.end() < later.length()));
    }

    /**
     * Returns whether the time zone has had the same offsets as this file since 1970. Earlier times do not matter,
     * because no record has an older timestamp.
     */
    boolean matches(ZoneId zone) {
        ZoneRules rules = zone.getRules();
        if (hasLaterDst == rules.getTransitionRules().isEmpty()) {
            return false;
        }
        if (hasLaterDst
                && rules.getTransitionRules().stream()
                        .noneMatch(rule -> rule.getOffsetAfter().equals(laterOffset))) {
            return false;
        }
        List<Long> moments = new ArrayList<>(List.of(0L));
        moments.addAll(offsets.keySet());
        rules.getTransitions().stream().map(ZoneOffsetTransition::toEpochSecond).forEach(moments::add);
        long last = hasLaterDst ? offsets.lastKey() : Instant.MAX.getEpochSecond();
        return moments.stream()
                .filter(second -> second >= 0 && second <= last)
                .allMatch(
                        second -> rules.getOffset(Instant.ofEpochSecond(second)).getTotalSeconds()
                                == offsets.floorEntry(second).getValue());
    }
}
