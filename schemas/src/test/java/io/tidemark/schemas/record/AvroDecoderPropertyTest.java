package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.Exhaustive;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.store.SeededTestRunner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.Utf8;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the decoder with Avro's own reader, on random schemas and on valid and damaged data. */
@Exhaustive
public final class AvroDecoderPropertyTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Avro's reader allocates what the data asks for. So it gets other data than the decoder accepts only if it is tame. */
    private static final int MAX_TAME_LENGTH = 1_000;

    @Test
    void decoderAgreesWithAvrosReader() throws InterruptedException {
        SeededTestRunner.forEach(100, 10_000, seed -> {
            Random random = new Random(seed);
            short schemaSeed = (short) random.nextInt();
            Schema schema = new RandomAvro(new Random(schemaSeed)).schema();
            byte[] valid = write(schema, new RandomAvro(random).value(schema));
            byte[] input = ByteBuffer.allocate(2 + valid.length)
                    .putShort(schemaSeed)
                    .put(valid)
                    .array();

            assertThat(checkInput(input)).as("valid data is accepted").isTrue();

            for (int i = 0; i < 5; i++) {
                byte[] damaged = Arrays.copyOf(input, Math.max(3, input.length + random.nextInt(3) - 1));
                damaged[2 + random.nextInt(damaged.length - 2)] = (byte) random.nextInt();
                checkInput(damaged);
            }
        });
    }

    /**
     * Checks any input, and returns whether the decoder has accepted it. The first two bytes choose a schema, and the
     * rest is the data. This is the entry for a fuzzer.
     */
    public static boolean checkInput(byte[] input) {
        if (input.length < 2) {
            return false;
        }
        Schema schema = new RandomAvro(new Random(ByteBuffer.wrap(input).getShort())).schema();
        byte[] data = Arrays.copyOfRange(input, 2, input.length);
        TestCodec codec = TestCodec.of(AvroSchema.parse(schema.toString(), List.of()));
        String json;
        try {
            json = codec.decode(data);
        } catch (MisfitException e) {
            requireNotCanonical(schema, data, e);
            return false;
        }
        codec.check(data);
        Object expected = read(schema, DecoderFactory.get().binaryDecoder(data, null));
        try {
            assertThat(JSON.readTree(json)).isEqualTo(JSON.readTree(JSON.writeValueAsString(plain(schema, expected))));
        } catch (IOException e) {
            throw new AssertionError(json, e);
        }
        requireRoundTrip(schema, codec, json);
        return true;
    }

    /** Data that Avro itself would write may be refused only for a limit. */
    private static void requireNotCanonical(Schema schema, byte[] data, MisfitException refusal) {
        if (refusal.isCostly() || refusal.getMessage().matches("(?s).*(levels deep|key of a map is too long)")) {
            return;
        }
        byte[] rewritten;
        try {
            rewritten = write(schema, read(schema, new TameDecoder(data)));
        } catch (RuntimeException _) {
            return;
        }
        assertThat(rewritten).as(refusal.getMessage()).isNotEqualTo(data);
    }

    private static void requireRoundTrip(Schema schema, TestCodec codec, String json) {
        byte[] encoded;
        try {
            encoded = codec.encodeExactly(json);
        } catch (MisfitException e) {
            assertThat(e.getMessage()).containsAnyOf("the field appears twice", "the JSON has more than");
            return;
        }
        assertThat(codec.decode(encoded)).isEqualTo(json);
        BinaryDecoder in = DecoderFactory.get().binaryDecoder(encoded, null);
        read(schema, in);
    }

    private static Object read(Schema schema, Decoder in) {
        try {
            return new GenericDatumReader<>(schema, schema, new GenericData().setFastReaderEnabled(false))
                    .read(null, in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] write(Schema schema, @Nullable Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            new GenericDatumWriter<>(schema).write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Turns what Avro has read into maps and lists in the documented form. */
    private static @Nullable Object plain(Schema schema, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        Map<String, @Nullable Object> object = new HashMap<>();
        switch (schema.getType()) {
            case RECORD ->
                schema.getFields()
                        .forEach(field -> object.put(
                                field.name(), plain(field.schema(), ((GenericRecord) value).get(field.pos()))));
            case MAP ->
                ((Map<?, ?>) value)
                        .forEach((key, entry) -> object.put(key.toString(), plain(schema.getValueType(), entry)));
            case UNION -> {
                Schema branch = schema.getTypes().get(GenericData.get().resolveUnion(schema, value));
                if (schema.getTypes().size() == 2 && schema.isNullable()) {
                    return plain(branch, value);
                }
                object.put(branch.getFullName(), plain(branch, value));
            }
            case ARRAY -> {
                return ((List<?>) value)
                        .stream()
                                .map(element -> plain(schema.getElementType(), element))
                                .toList();
            }
            default -> {
                return scalar(value);
            }
        }
        return object;
    }

    private static Object scalar(Object value) {
        if (value instanceof ByteBuffer bytes) {
            return ISO_8859_1.decode(bytes.duplicate()).toString();
        }
        if (value instanceof GenericFixed fixed) {
            return new String(fixed.bytes(), ISO_8859_1);
        }
        if (value instanceof Float number && Float.isFinite(number)) {
            return Double.valueOf(NumberOutput.toString(number.floatValue(), /* useFastWriter= */ true));
        }
        return value instanceof Number || value instanceof Boolean ? value : value.toString();
    }

    /** Refuses long arrays and texts before Avro allocates them, and texts that are not UTF-8. */
    private static final class TameDecoder extends BinaryDecoder {
        TameDecoder(byte[] data) {
            DecoderFactory.get().binaryDecoder(data, this);
        }

        @Override
        protected long doReadItemCount() throws IOException {
            return tame(super.doReadItemCount());
        }

        @Override
        public ByteBuffer readBytes(ByteBuffer old) throws IOException {
            byte[] bytes = new byte[tame(readLong())];
            readFixed(bytes);
            return ByteBuffer.wrap(bytes);
        }

        @Override
        public Utf8 readString(Utf8 old) throws IOException {
            return new Utf8(UTF_8.decode(readBytes(ByteBuffer.allocate(0))).toString());
        }

        private static int tame(long length) throws IOException {
            if (length < 0 || length > MAX_TAME_LENGTH) {
                throw new IOException("too long");
            }
            return (int) length;
        }
    }
}
