package io.tidemark.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A parser that {@link FuzzedParsersIT} tries. To add one, write a public class in the parser's package, and list it
 * there. It must use no network.
 */
public interface FuzzedParser {
    /** Returns valid inputs, from which the search starts. */
    List<byte[]> examples();

    /**
     * Parses any bytes. Each exception is a finding, so catch only those with which the parser refuses input.
     *
     * @return whether the parser has accepted the input
     */
    boolean parse(byte[] input) throws IOException;

    static List<byte[]> utf8(String... examples) {
        return Stream.of(examples).map(example -> example.getBytes(UTF_8)).toList();
    }
}
