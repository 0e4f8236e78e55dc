package io.tidemark.api.logs;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;

/**
 * Reads one of OTLP's two encodings, field by field. An {@link IOException} means that the body is malformed.
 *
 * <p>OTLP's generated classes are not used, for three reasons. They refuse a whole request for one string with invalid
 * UTF-8, which the Collector forwards from log files. They hold the whole request as objects, which can need forty
 * times its size. And Protobuf's JSON parser reads a hex id as base64.
 */
interface OtlpReader {
    interface FieldHandler {
        /** Must read or skip the value of the field. */
        void read(OtlpField field) throws IOException;
    }

    /** Reads the body, which is one message. */
    void readBody(List<OtlpField> known, FieldHandler handler) throws IOException;

    /** Reads a message. Calls the handler for each known field, and for each element of a repeated field. */
    void readMessage(List<OtlpField> known, FieldHandler handler) throws IOException;

    /** Returns a value as it is stored: an integer with all its digits, bytes as base64, and an id as hex. */
    JsonNode readScalar(OtlpField field) throws IOException;

    void skipMessage() throws IOException;
}
