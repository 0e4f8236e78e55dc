package io.tidemark.cli.input;

import io.tidemark.cli.input.WrittenTime.Zone;
import java.text.DateFormatSymbols;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognises the ways in which files write zones. Not thread-safe. */
final class ZoneSpellings {
    /** Others, such as GET and BOT, are more often ordinary words. They count only for their own zone. */
    private static final Set<String> ABBREVIATIONS = Set.of("""
            ACDT ACST ACWST ADT AEDT AEST AFT AKDT AKST ALMT AMST AMT ANAT AQTT ART AST AWDT AWST AZOST AZOT AZT BDT BNT
            BRST BRT BST BTT CAT CDT CEST CET CHADT CHAST CLST CLT COT CST CVT EAT ECT EDT EEST EET EST FJT FKST FKT FNT
            GALT GFT GST GYT HADT HAST HDT HKT HOVT HST ICT IDT IRDT IRKT IRST IST JST KGT KRAT KST LHDT LHST MAGT MDT
            MEST MESZ MET MEZ MMT MSD MSK MST MUT MVT MYT NCT NDT NOVT NPT NST NZDT NZST OMST PDT PET PETT PGT PHT PKT PST
            PYST PYT SAKT SAMT SAST SBT SGT SRT SST TJT TLT TMT TRT ULAT UYT UZT VET VLAT VUT WAST WAT WEST WET WGT WIB
            WIT WITA YAKT YEKT""".split("\\s+"));

    private static final Map<String, String> OTHER_NAMES =
            Map.of("MEZ", "CET", "MET", "CET", "MESZ", "CEST", "MEST", "CEST");

    /** Of the zones that share an abbreviation, a message names these. */
    private static final List<String> BEST_KNOWN = List.of(
            "Europe/Berlin",
            "Europe/London",
            "Europe/Athens",
            "Europe/Lisbon",
            "Europe/Moscow",
            "America/New_York",
            "America/Chicago",
            "America/Denver",
            "America/Los_Angeles",
            "America/Sao_Paulo",
            "Asia/Kolkata",
            "Australia/Sydney");

    private static final Set<String> USUAL_LEVELS = Set.of("TRACE", "DEBUG", "INFO", "WARN", "WARNING", "ERROR");
    private static final Set<String> WORDS_IN_LOWER_CASE = Set.of("z", "utc", "gmt", "tz", "zone", "timezone");

    private static final String SIGNS = "-+\u2212";
    private static final String SIGN = "[" + SIGNS + "]";

    /** After a space, a signed number is an offset only if no other number would be written so. */
    private static final String OFFSET_AFTER_SPACE = SIGN + "(?:\\d\\d:\\d\\d|(?:0\\d|1[0-4])(?:00|30|45)|0\\d"
            + "|\\d\\d(?:\\d\\d)?$|1[0-4](?=[\\]):\"]|\\h\\[))(?![\\w%]|[:.,]\\d(?!\\d*\\.\\d+\\.))";

    private static final String UTC = "(?:UTC|GMT)\\b|(?:utc|gmt)(?![\\w./-])";
    private static final String REGION =
            "(?:Africa|America|Antarctica|Asia|Atlantic|Australia|Europe|Indian|Pacific|Etc|US|Canada)/[A-Z][\\w/+-]*";

    /** In syslog, gmt-1 before the name of a program is a host. */
    private static final String NAME = "(?:UTC|GMT|(?:utc|gmt)(?!-\\d+ \\S+: ))(?:" + SIGN
            + "\\d{1,2}(?::?\\d\\d)?(?!\\d)| " + SIGN + "\\d\\d:?(?:00|30|45)(?!\\d))|" + UTC + "|" + OFFSET_AFTER_SPACE
            + "|" + REGION + "|Z(?=$|[\\])])";

    /** Some programs name the zone again after its offset. */
    private static final String REPETITION =
            "(?: [A-Z]{3,5}$| [-+]\\d{2,4}$| \\([\\w ]+\\)$|\\[\\w+(?:/[\\w/+-]+)?]$)?";

    private static final Pattern ZONE = Pattern.compile("(?:([Zz]\\b|" + SIGN + "\\d\\d(?::?\\d\\d)?(?!\\d))"
            + "|\\h{0,2}[(\\[]?(?:(" + NAME + ")|([A-Z]{3,5})\\b)(?:[)\\]]$)?)" + REPETITION);

    /** Punctuation, and then a zone. It may belong to the time before it, or to the message. */
    private static final Pattern ZONE_NEARBY = Pattern.compile(
            "[\\h\\])\\[(|,;/\"']{1,5}+(?:(?i:tz|zone|timezone)[=:] ?\"?)?(?:(" + NAME + ")|([A-Z]{3,5})\\b)");

    /** What a number counts, as in "+10 credits for Ann". In "+10 postgres started", the word names a program. */
    private static final String PLURAL = " [a-z]+[a-z&&[^isu]]s(?:[.!]?\\h*$| (?:for|from|to|in|on|at|by|of) )";

    /** Text that is like a zone, or stands where only a zone is usual, such as before the process id of PostgreSQL. */
    private static final Pattern UNKNOWN_ZONE = Pattern.compile(SIGN + "\\d{1,4}(?::\\d\\d)?(?![\\w.])"
            + "|\\h{1,2}+(?:" + SIGN
            + "(?:1[0-4](?![\\w%]|[.,]\\d|" + PLURAL + ")|[01]\\d[0-5]\\d(?![\\w%]|[.,]\\d)|\\d(?::\\d\\d|(?=]| \\[)))"
            + "|(?!" + LineTimeFinder.LEVEL + ")"
            + "(?:[A-Z][SD]T\\b|[A-Z]{2,3}T(?=])|\\p{L}{2,9}(?= \\[\\d+(?:-\\d+)?]:? .*?[A-Z]{3,}:  ?)"
            + "|[A-Z]{2,5}(?= \\[\\d+] )|[ECMP]T\\b|Z(?= ))"
            + "|\\(?(?<words>(?:[A-Z][\\w.-]++ ){1,4}?Time)\\b)");

    private static final Pattern OFFSET = Pattern.compile("(?i:UTC|GMT)? ?(" + SIGN + ")(\\d{1,2}?):?(\\d\\d)??");

    private final ZoneId own;
    private final ZoneAbbreviations ownNames;
    private final Map<String, List<ZoneSpellings>> usersByAbbreviation = new HashMap<>();
    private final Matcher zone = ZONE.matcher("");
    private final Matcher nearby = ZONE_NEARBY.matcher("");
    private final Matcher unknown = UNKNOWN_ZONE.matcher("");
    private String lastName = "Z";
    private ZoneId lastZone = ZoneOffset.UTC;
    private boolean expectsZones = true;

    /** The last offset that ended a text. The next time most likely has the same, and needs no pattern then. */
    private Zone lastOffset = new Zone("Z", 1, true);

    /** Abbreviations are understood only if they belong to this zone. */
    ZoneSpellings(ZoneId own) {
        this.own = own;
        this.ownNames = ZoneAbbreviations.of(own);
    }

    /** Notes whether the times of the file have zones as a rule. If not, a zone that can begin a message is not read. */
    void expectZones(boolean asARule) {
        expectsZones = asARule;
    }

    boolean expectsZones() {
        return expectsZones;
    }

    /** Returns the zone that follows a time which ends at this position. */
    Optional<Zone> after(String text, int position) {
        if (text.length() - position == lastOffset.length() && text.endsWith(lastOffset.name())) {
            return Optional.of(lastOffset);
        }
        if (!isReadable(text, position)) {
            return Optional.empty();
        }
        int length = zone.end() - position;
        if (zone.end(1) == text.length()) {
            lastOffset = new Zone(zone.group(1), length, true);
        }
        return zone.start(1) >= 0
                ? Optional.of(new Zone(zone.group(1), length, true))
                : name(zone, 2)
                        .filter(name -> expectsZones || !mayBeginMessage(name, text, zone.end()))
                        .map(name -> new Zone(name, length, false));
    }

    /** Returns whether the text at this position has a spelling that {@link #after} reads in a file with zones. */
    boolean isReadable(String text, int position) {
        return mayFollow(text, position)
                && zone.reset(text).region(position, text.length()).lookingAt()
                && (zone.start(1) >= 0 || name(zone, 2).isPresent());
    }

    /** UTC and +01:00 are clear, and so is a zone that ends the line or stands at a bracket. */
    private boolean mayBeginMessage(String name, String text, int end) {
        boolean isWordOrNumber = name.contains("/")
                || (name.length() == 3 && TimeSpellings.isDigit(name, 1))
                || (isAbbreviation(name)
                        && ownOffset(name, LocalDate.EPOCH.atStartOfDay()).isEmpty());
        return isWordOrNumber
                && end < text.length()
                && "])".indexOf(text.charAt(end)) < 0
                && !text.startsWith(" [", end);
    }

    /** Returns the zone that is the whole text. */
    Optional<Zone> whole(String text) {
        return after(" " + text, 0).filter(found -> found.length() == text.length() + 1);
    }

    /** Returns a zone that stands after punctuation at this position. */
    Optional<Zone> near(String text, int position) {
        return mayFollow(text, position)
                        && nearby.reset(text).region(position, text.length()).lookingAt()
                ? name(nearby, 1).map(name -> new Zone(name, nearby.end() - position, false))
                : Optional.empty();
    }

    /** Returns text at this position that may be a zone, but is not understood. */
    Optional<String> unknownAfter(String text, int position) {
        if (!mayFollow(text, position)
                || !unknown.reset(text).region(position, text.length()).lookingAt()) {
            return Optional.empty();
        }
        String words = unknown.group("words");
        return words == null
                ? Optional.of(unknown.group().strip())
                : Optional.of(words)
                        .filter(name ->
                                name.matches(".* (?:Standard|Daylight|Summer) Time") || LongNames.ALL.contains(name));
    }

    /** Most messages begin with a level, a number or a word in lower case. This test is quicker than the patterns. */
    private static boolean mayFollow(String text, int position) {
        int start = position;
        while (start < text.length() && start < position + 8 && !Character.isLetterOrDigit(text.charAt(start))) {
            start++;
        }
        if (TimeSpellings.isDigit(text, start)) {
            return start > position && SIGNS.indexOf(text.charAt(start - 1)) >= 0;
        }
        int end = start;
        while (end < text.length() && Character.isLetter(text.charAt(end))) {
            end++;
        }
        String word = text.substring(start, end);
        return !word.isEmpty()
                && (Character.isUpperCase(word.charAt(0))
                        ? !USUAL_LEVELS.contains(word)
                        : WORDS_IN_LOWER_CASE.contains(word) || text.startsWith(" [", end));
    }

    /** Names such as "Pacific Standard Time" and "Pacific Time". They take long to load, and are seldom needed. */
    private static final class LongNames {
        static final Set<String> ALL = Stream.of(new DateFormatSymbols(Locale.ENGLISH).getZoneStrings())
                .flatMap(Stream::of)
                .filter(Objects::nonNull)
                .collect(Collectors.toUnmodifiableSet());

        private LongNames() {}
    }

    /** The group has a name. If it is empty, the next group has a word that may be an abbreviation. */
    private Optional<String> name(Matcher found, int group) {
        return found.start(group) >= 0
                ? Optional.of(found.group(group))
                : Optional.of(found.group(group + 1)).filter(this::isAbbreviation);
    }

    private boolean isAbbreviation(String word) {
        return !word.equals("UTC") && !word.equals("GMT") && (ABBREVIATIONS.contains(word) || ownNames.has(word));
    }

    /**
     * Returns what the name means at this time, or empty for an abbreviation of another zone. Throws
     * {@link java.time.DateTimeException} if there is no such offset or region.
     */
    Optional<ZoneId> resolve(String name, LocalDateTime local) {
        if (name.equals(lastName)) {
            return Optional.of(lastZone);
        }
        if (isAbbreviation(name)) {
            return ownOffset(name, local);
        }
        Matcher offset = OFFSET.matcher(name);
        if (offset.matches()) {
            int sign = offset.group(1).equals("+") ? 1 : -1;
            int minutes = offset.group(3) == null ? 0 : Integer.parseInt(offset.group(3));
            lastZone = ZoneOffset.ofHoursMinutes(sign * Integer.parseInt(offset.group(2)), sign * minutes);
        } else {
            lastZone = ZoneId.of(name.contains("/") ? name : name.toUpperCase(Locale.ROOT));
        }
        lastName = name;
        return Optional.of(lastZone);
    }

    private Optional<ZoneId> ownOffset(String name, LocalDateTime local) {
        String usual = OTHER_NAMES.getOrDefault(name, name);
        Instant moment = local.atZone(own).toInstant();
        ZoneOffset winter = own.getRules().getStandardOffset(moment);
        if (name.equals(ownNames.winter()) || usual.equals(ownNames.winter())) {
            return Optional.of(winter);
        }
        // A zone that has ended its summer time has one only at the moments at which it had it.
        int savings = Math.max(TimeZone.getTimeZone(own).getDSTSavings() / 1_000, (int)
                own.getRules().getDaylightSavings(moment).toSeconds());
        return savings > 0 && (ownNames.has(name) || ownNames.has(usual))
                ? Optional.of(ZoneOffset.ofTotalSeconds(winter.getTotalSeconds() + savings))
                : Optional.empty();
    }

    /** Returns the offset of an abbreviation at this time, if it is the same in all zones that use it. */
    Optional<ZoneId> onlyMeaning(String name, LocalDateTime local) {
        List<ZoneSpellings> zones = usersByAbbreviation.computeIfAbsent(
                name,
                _ -> ZoneId.getAvailableZoneIds().stream()
                        .map(ZoneId::of)
                        .filter(user -> ZoneAbbreviations.of(user).has(name))
                        .map(ZoneSpellings::new)
                        .toList());
        List<ZoneId> offsets = zones.stream()
                .flatMap(user -> user.ownOffset(name, local).stream())
                .distinct()
                .toList();
        return offsets.size() == 1 ? Optional.of(offsets.getFirst()) : Optional.empty();
    }

    /** Returns a zone that has this abbreviation. */
    static Optional<String> userOf(String name) {
        String usual = OTHER_NAMES.getOrDefault(name, name);
        return Stream.concat(
                        BEST_KNOWN.stream(),
                        ZoneId.getAvailableZoneIds().stream().sorted())
                .filter(id -> id.contains("/"))
                .filter(id -> ZoneAbbreviations.of(ZoneId.of(id)).has(usual))
                .findFirst();
    }
}
