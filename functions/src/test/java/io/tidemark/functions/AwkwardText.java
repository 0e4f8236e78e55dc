package io.tidemark.functions;

import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Creates records whose size changes when they are escaped. Each seed has its own main character. */
final class AwkwardText {
    private static final List<Bytes> PIECES = Stream.concat(
                    Stream.of("😀", "\0", "\"", "\033", "\n", "\\", "a", "ä", "漢", "\u007f", "\u2028")
                            .map(Bytes::utf8),
                    // A lone surrogate, a byte that UTF-8 never has, and an emoji without its end.
                    Stream.of("eda080", "ff", "f09f98")
                            .map(hex -> Bytes.wrap(HexFormat.of().parseHex(hex))))
            .toList();

    private final Random random;
    private final Bytes main;

    AwkwardText(long seed) {
        this.random = new Random(seed);
        this.main = PIECES.get(Math.floorMod(seed - 1, PIECES.size()));
    }

    /** Returns small and large records that have about so many bytes together. */
    List<NewRecord> records(int sizeBytes, long timestampMs) {
        List<NewRecord> records = new ArrayList<>();
        for (long size = 0; size < sizeBytes; size += records.getLast().payloadBytes()) {
            int length = 1 << random.nextInt(17);
            List<RecordHeader> headers = Stream.generate(
                            () -> new RecordHeader(text(length / 8).utf8(), maybe(length / 8)))
                    .limit(random.nextInt(3))
                    .toList();
            records.add(new NewRecord(timestampMs, maybe(length / 4), maybe(length), headers));
        }
        return records;
    }

    private Optional<Bytes> maybe(int length) {
        return switch (random.nextInt(8)) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(Bytes.concat(List.of(Bytes.utf8("[\n\"\\\\"), text(length), Bytes.utf8("\"]"))));
            default -> Optional.of(text(length));
        };
    }

    private Bytes text(int length) {
        Bytes other = random.nextInt(4) == 0 ? PIECES.get(random.nextInt(PIECES.size())) : main;
        List<Bytes> word = Stream.generate(() -> random.nextInt(8) == 0 ? other : main)
                .limit(Math.min(length, 64))
                .toList();
        Bytes piece = Bytes.concat(word);
        return Bytes.concat(Collections.nCopies(1 + length / (piece.size() + 1), piece));
    }
}
