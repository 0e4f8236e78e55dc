package io.tidemark.cli.input;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;
import org.apache.commons.io.IOUtils;

/**
 * The abbreviations of a time zone. Java knows few of them outside Europe and North America, so the resource
 * zone-abbreviations.txt adds others, such as SGT.
 */
record ZoneAbbreviations(String winter, String summer) {
    private static final Map<String, ZoneAbbreviations> ADDED = readTable();

    static ZoneAbbreviations of(ZoneId zone) {
        return Objects.requireNonNullElseGet(
                ADDED.get(zone.getId()), () -> new ZoneAbbreviations(inJava(zone, false), inJava(zone, true)));
    }

    /** Returns whether zone-abbreviations.txt lists this abbreviation. */
    static boolean isAdded(String name) {
        return ADDED.values().stream().anyMatch(names -> names.has(name));
    }

    boolean has(String name) {
        return name.equals(winter) || name.equals(summer);
    }

    private static String inJava(ZoneId zone, boolean isSummer) {
        return TimeZone.getTimeZone(zone).getDisplayName(isSummer, TimeZone.SHORT, Locale.ENGLISH);
    }

    private static Map<String, ZoneAbbreviations> readTable() {
        Map<String, ZoneAbbreviations> table = new HashMap<>();
        try {
            IOUtils.resourceToString("/io/tidemark/cli/input/zone-abbreviations.txt", StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> List.of(line.split(" ")))
                    .forEach(words -> words.subList(2, words.size())
                            .forEach(zone -> table.put(zone, new ZoneAbbreviations(words.get(0), words.get(1)))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return table;
    }
}
