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
 * The offsets in a time zone file such as /etc/localtime (TZif, RFC 8536). The file does not have the name of its zone.
 *
 * @param offsets the offset in seconds, by the epoch second at which it begins
 * @param laterOffset the standard offset after the last change
 * @param hasLaterDst whether daylight saving time continues after the last change
 */
record ZoneFile(NavigableMap<Long, Integer> offsets, ZoneOffset laterOffset, boolean hasLaterDst) {
    private static final int MAGIC = 0x545a6966;
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int BYTES_BEFORE_COUNTS = 20;
    private static final int TYPE_BYTES = 6;

    /** How many items of each kind a block of the file has, in the order of its header. */
    private record Counts(int utcFlags, int standardFlags, int leapSeconds, int changes, int types, int nameBytes) {
        static Counts read(ByteBuffer file) {
            file.position(file.position() + BYTES_BEFORE_COUNTS);
            return new Counts(file.getInt(), file.getInt(), file.getInt(), file.getInt(), file.getInt(), file.getInt());
        }

        int blockBytes(int timeBytes) {
            return changes * (timeBytes + 1)
                    + types * TYPE_BYTES
                    + nameBytes
                    + leapSeconds * (timeBytes + 4)
                    + standardFlags
                    + utcFlags;
        }
    }

    /** Returns empty unless the path leads to such a file. */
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

    /** The file has a block with times of 32 bits, one with times of 64 bits, and a value of TZ for later times. */
    private static Optional<ZoneFile> decode(ByteBuffer file) {
        if (file.getInt(0) != MAGIC) {
            return Optional.empty();
        }
        int oldBlockBytes = Counts.read(file).blockBytes(Integer.BYTES);
        Counts counts = Counts.read(file.position(file.position() + oldBlockBytes));
        int times = file.position();
        int typeNumbers = times + counts.changes() * Long.BYTES;
        int types = typeNumbers + counts.changes();
        NavigableMap<Long, Integer> offsets = new TreeMap<>();
        offsets.put(Long.MIN_VALUE, file.getInt(types));
        for (int i = 0; i < counts.changes(); i++) {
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

    /** Returns whether the zone has the same offsets since 1970. A record cannot be older. */
    boolean fits(ZoneId zone) {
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
