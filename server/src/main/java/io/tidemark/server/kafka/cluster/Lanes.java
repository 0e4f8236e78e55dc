package io.tidemark.server.kafka.cluster;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Shows each server as several brokers to a client that has {@code lanes=N} in its id. The client then opens a connection
 * to each of them, and can have more requests in flight. Lane 0 is the server itself. Only Metadata knows the others.
 *
 * @param wanted the lanes of each server. A server has fewer if its host name has too few letters.
 */
public record Lanes(int wanted) {
    public static final int MAX = 32;

    /** Lane 3 of server 2 has the id 30000002. */
    private static final int ID_STEP = 10_000_000;

    private static final Pattern IN_CLIENT_ID = Pattern.compile("(?<![A-Za-z0-9])lanes=(\\d{1,9})(?!\\d)");

    /** Reads the number from a client id. Without one, each server has one lane. */
    public static Lanes of(Optional<String> clientId) {
        int number = clientId.filter(id -> id.contains("lanes="))
                .map(IN_CLIENT_ID::matcher)
                .filter(Matcher::find)
                .map(found -> Integer.parseInt(found.group(1)))
                .orElse(1);
        return new Lanes(Math.clamp(number, 1, MAX));
    }

    /** Returns how many lanes the client sees of this server. An IP address has only one spelling. */
    public int count(Broker server) {
        if (wanted == 1 || server.host().contains(":") || server.id() >= ID_STEP) {
            return 1;
        }
        long letters = server.host().chars().filter(Lanes::isLetter).limit(MAX).count();
        return (int) Math.min(wanted, 1L << letters);
    }

    public List<Broker> of(Broker server) {
        return IntStream.range(0, count(server))
                .mapToObj(lane -> new Broker(
                        server.clusterId(),
                        server.id() + lane * ID_STEP,
                        spelling(server.host(), lane),
                        server.port(),
                        server.rack()))
                .toList();
    }

    /** Returns the id of the lane of this server that a partition uses. */
    public int id(Broker server, int partition) {
        return server.id() + partition % count(server) * ID_STEP;
    }

    /** Each bit of the lane's number changes the case of a letter. librdkafka before 2.10 merges equal addresses. */
    private static String spelling(String host, int lane) {
        char[] name = host.toCharArray();
        int bits = lane;
        for (int i = 0; bits != 0; i++) {
            if (isLetter(name[i])) {
                if (bits % 2 != 0) {
                    name[i] = otherCase(name[i]);
                }
                bits /= 2;
            }
        }
        return new String(name);
    }

    private static char otherCase(char letter) {
        return Character.isLowerCase(letter) ? Character.toUpperCase(letter) : Character.toLowerCase(letter);
    }

    private static boolean isLetter(int character) {
        return character < 128 && Character.isLetter(character);
    }
}
