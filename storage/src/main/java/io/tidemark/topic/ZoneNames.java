package io.tidemark.topic;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Locale;

/** The names of time zones as users type them, in a column's declaration and on the command line. */
public final class ZoneNames {
    private ZoneNames() {}

    /** Returns the zone with this name or offset, in any letter case. Throws {@link DateTimeException} if none has it. */
    public static ZoneId find(String name) {
        return ZoneId.of(ZoneId.getAvailableZoneIds().stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElse(name.toUpperCase(Locale.ROOT)));
    }
}
