package io.tidemark.topic;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.util.Optional;

/**
 * A time in the most usual spelling, 2026-05-20T16:00:00.250, with a T or a space, and with any fraction or none. Loads
 * and tables try this before their patterns, which take several times as long.
 *
 * @param end the position after its last digit
 */
public record IsoTime(LocalDateTime local, int end) {
    private static final String SHAPE = "0000-00-00T00:00:00";

    /** Returns the time that begins at this position, whatever follows it. */
    public static Optional<IsoTime> at(String text, int start) {
        if (!hasShape(text, start)) {
            return Optional.empty();
        }
        int end = start + SHAPE.length();
        int nanos = 0;
        if (isDigit(text, end + 1) && text.charAt(end) == '.') {
            end++;
            for (int unit = 100_000_000; isDigit(text, end); unit /= 10, end++) {
                nanos += unit * (text.charAt(end) - '0');
            }
        }
        try {
            LocalDateTime local = LocalDateTime.of(
                    100 * twoDigits(text, start) + twoDigits(text, start + 2),
                    twoDigits(text, start + 5),
                    twoDigits(text, start + 8),
                    twoDigits(text, start + 11),
                    twoDigits(text, start + 14),
                    twoDigits(text, start + 17),
                    nanos);
            return Optional.of(new IsoTime(local, end));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static boolean hasShape(String text, int start) {
        boolean fits = start + SHAPE.length() <= text.length();
        for (int i = 0; fits && i < SHAPE.length(); i++) {
            char found = text.charAt(start + i);
            fits = switch (SHAPE.charAt(i)) {
                case '0' -> found >= '0' && found <= '9';
                case 'T' -> found == 'T' || found == ' ';
                default -> found == SHAPE.charAt(i);
            };
        }
        return fits;
    }

    private static boolean isDigit(String text, int position) {
        return position < text.length() && text.charAt(position) >= '0' && text.charAt(position) <= '9';
    }

    private static int twoDigits(String text, int position) {
        return 10 * (text.charAt(position) - '0') + text.charAt(position + 1) - '0';
    }
}
