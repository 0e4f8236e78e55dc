package io.tidemark.client.split;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** Sends the requests of one read or histogram. Many threads call it at once. */
public interface SplitApi<R> {
    /** A server lets a page with this header and value wait, so that writes go first. */
    String PRIORITY = "Priority";

    String LOWEST_PRIORITY = "u=7";

    /**
     * Sends the request once, together with the selection of the read.
     *
     * @throws RuntimeException for the caller of the merge, unless the request succeeds later
     */
    Answer<R> send(Request request);

    Trouble troubleOf(RuntimeException failure);

    /**
     * A request for a plan or a page.
     *
     * @param follows whether the request follows if the read does. A split never follows.
     * @param limit of the splits in a plan, or of the records in a page
     * @param bytes {@code split_bytes} for a plan, and {@code max_bytes} for a page
     */
    record Request(boolean isPlan, String token, boolean follows, int limit, long bytes) {
        public String nameOfBytes() {
            return isPlan ? "split_bytes" : "max_bytes";
        }
    }

    /**
     * A plan or a page.
     *
     * @param fields all fields but the records
     * @param length of the answer in bytes
     */
    record Answer<R>(JsonNode fields, List<R> records, long length) {
        /** What the API counts for a record beyond its JSON. Its objects need about as much. */
        private static final int RECORD_BYTES = 160;

        /** Returns about what the records count towards {@code max_bytes}, and what they need in the heap. */
        long sizeBytes() {
            return length * 4 / 3 + (long) RECORD_BYTES * records.size();
        }

        Optional<String> nextToken() {
            return Optional.ofNullable(fields.path("next_page_token").textValue());
        }
    }

    /** What a failure means for the read. */
    enum Trouble {
        /** Status 429. No other status proves that there are too many requests: Lambda's throttle gives 503. */
        THROTTLED,
        /** Status 502 to 504, status 500 of a gateway, or a broken connection. */
        TEMPORARY,
        /** A damaged batch or a missing object, which stops only its partition. */
        DAMAGE,
        FINAL;

        /**
         * @param status 0 if there was no answer
         * @param errorName the field {@code error_name} of the answer, or an empty text
         * @param isTemporary whether the status or the connection allows another try
         */
        public static Trouble of(int status, String errorName, boolean isTemporary) {
            if (errorName.equals("PARTITION_DAMAGED")) {
                return DAMAGE;
            }
            if (isTemporary) {
                return status == 429 ? THROTTLED : TEMPORARY;
            }
            return FINAL;
        }
    }
}
