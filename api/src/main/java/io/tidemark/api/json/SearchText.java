package io.tidemark.api.json;

import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import io.tidemark.range.CaselessText;
import io.tidemark.record.JsonEscapes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Predicate;

/** A text that a user searches for, in the spellings that records can have for it. Thread-safe. */
public final class SearchText {
    /** The commands show bytes that are not UTF-8 with this prefix. */
    static final String BASE64 = "base64:";

    private final boolean isBase64;
    private final Predicate<Bytes> plain;

    /** Indented JSON has a space after the name of a field, which the JSON itself may lack. */
    private final Optional<Predicate<Bytes>> unindented;

    public SearchText(String text, boolean ignoresCase) {
        this.isBase64 = text.startsWith(BASE64);
        this.plain = finder(text, ignoresCase);
        this.unindented = Optional.of(text.replace("\": ", "\":"))
                .filter(other -> !other.equals(text))
                .map(other -> finder(other, ignoresCase));
    }

    SearchText(SearchRegex regex) {
        this.isBase64 = false;
        this.plain = regex;
        this.unindented = Optional.empty();
    }

    private static Predicate<Bytes> finder(String text, boolean ignoresCase) {
        Bytes bytes = Bytes.utf8(text);
        return ignoresCase ? new CaselessText(bytes)::occursIn : new TwoWaySearch(bytes);
    }

    /** Returns whether a key or value has the text as it is, or in any way in which JSON can escape it. */
    public boolean isIn(Bytes data) {
        return JsonEscapes.testWithAndWithout(data, plain) || (isBase64 && isInBase64(data));
    }

    /** Returns whether a record has the text in any form in which it is shown, headers included. */
    boolean isShownIn(StoredRecord record, Optional<Bytes> shownKey, Optional<Bytes> shownValue) {
        boolean isShown = (shownKey.isPresent() && isShownIn(shownKey.get()))
                || (shownValue.isPresent() && isShownIn(shownValue.get()));
        for (int i = 0; !isShown && i < record.headers().size(); i++) {
            isShown = isShownIn(record.headers().get(i));
        }
        return isShown;
    }

    private boolean isShownIn(RecordHeader header) {
        // The clients mark some texts with this header, and hide it.
        return (!header.name().equals("__text") && plain.test(Bytes.utf8(header.name())))
                || (header.value().isPresent() && isShownIn(header.value().get()));
    }

    private boolean isShownIn(Bytes data) {
        return isIn(data) || isInJson(unindented, data);
    }

    private static boolean isInJson(Optional<Predicate<Bytes>> spelling, Bytes data) {
        return spelling.isPresent()
                && !data.isEmpty()
                && "{[\"".indexOf(data.at(0)) >= 0
                && JsonEscapes.testWithAndWithout(data, spelling.get());
    }

    private boolean isInBase64(Bytes data) {
        byte[] bytes = data.toByteArray();
        return StrictUtf8Codec.decode(bytes).isEmpty()
                && plain.test(Bytes.utf8(BASE64 + Base64.getEncoder().encodeToString(bytes)));
    }
}
