package io.tidemark.api.http;

import io.tidemark.api.route.MediaType;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Chooses the media type of a response from the request's Accept header (RFC 9110, section 12.5.1). */
final class AcceptHeader {
    private AcceptHeader() {}

    /**
     * Returns the type in {@code offers} that the Accept header prefers; absent if the header accepts none of them. In
     * a tie, the type that comes first in {@code offers} wins.
     */
    static Optional<MediaType> choose(String header, List<MediaType> offers) {
        MediaType best = offers.get(0);
        double bestQuality = 0;
        for (MediaType offer : offers) {
            double quality = quality(header, offer.value());
            if (quality > bestQuality) {
                best = offer;
                bestQuality = quality;
            }
        }
        return bestQuality > 0 ? Optional.of(best) : Optional.empty();
    }

    /**
     * Returns the q-value that the Accept header gives to {@code type}, from 0 (not accepted) to 1. If several entries
     * of the header match the type, only the most specific one counts.
     */
    private static double quality(String header, String type) {
        double quality = 0;
        int specificity = 0;
        for (String range : header.split(",", -1)) {
            String[] parts = range.split(";", -1);
            int precision = precision(parts[0].strip().toLowerCase(Locale.ROOT), type);
            if (precision > specificity) {
                specificity = precision;
                quality = weight(parts);
            }
        }
        return quality;
    }

    private static int precision(String range, String type) {
        if (range.equals(type)) {
            return 3;
        }
        if (range.equals(type.substring(0, type.indexOf('/')) + "/*")) {
            return 2;
        }
        return range.equals("*/*") ? 1 : 0;
    }

    private static double weight(String[] parts) {
        for (int i = 1; i < parts.length; i++) {
            String parameter = parts[i].strip().toLowerCase(Locale.ROOT);
            if (parameter.startsWith("q=")) {
                String value = parameter.substring(2);
                return value.matches("[01](\\.[0-9]{0,3})?") ? Double.parseDouble(value) : 0;
            }
        }
        return 1;
    }
}
