package io.tidemark.wire;

/**
 * An enum value in a response. A newer API can send a constant that this release does not know, so the string is kept
 * as it was received. A client can then still print it, or send it back.
 *
 * @param <E> the constants that this release knows
 */
public record OpenEnum<E extends Enum<E>>(String word) {
    public static <E extends Enum<E>> OpenEnum<E> of(E constant) {
        return new OpenEnum<>(WireJson.word(constant));
    }

    public boolean is(E constant) {
        return word.equals(WireJson.word(constant));
    }

    @Override
    public String toString() {
        return word;
    }
}
