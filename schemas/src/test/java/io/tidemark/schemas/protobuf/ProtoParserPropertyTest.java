package io.tidemark.schemas.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.tidemark.Exhaustive;
import io.tidemark.schemas.SchemaAssertions;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the parser and the printer with random files that protobuf-java accepts, and with damaged copies of them. */
@Exhaustive
public final class ProtoParserPropertyTest {
    @Test
    void printedFileParsesToTheDescriptorThatTheLibraryBuilds() throws InterruptedException {
        SeededTestRunner.forEach(60, 5_000, seed -> {
            FileDescriptorProto file = new RandomProtoFile(seed).file();
            FileDescriptorProto expected = built(file).toProto();

            String text = parse(file).text();
            String relative = text.replace(".shop.v1.", new Random(seed).nextBoolean() ? "v1." : "");

            assertThat(ProtobufSchema.parse(text, List.of()).file().toProto())
                    .as(text)
                    .isEqualTo(expected);
            assertThat(ProtobufSchema.parse(relative, List.of()).file().toProto())
                    .as(relative)
                    .isEqualTo(expected);
        });
    }

    @Test
    void damagedTextIsRefusedOrStaysTheSameWhenPrinted() throws InterruptedException {
        Set<Boolean> verdicts = new HashSet<>();
        SeededTestRunner.forEach(20, 3_000, seed -> {
            Random random = new Random(seed);
            List<String> words =
                    List.of(parse(new RandomProtoFile(seed).file()).text().split("\\b"));
            for (int copy = 0; copy < 10; copy++) {
                List<String> changed = new ArrayList<>(words);
                changed.set(
                        random.nextInt(words.size()),
                        random.nextInt(4) == 0 ? "" : SchemaAssertions.pick(random, words));
                verdicts.add(check(String.join("", changed)));
            }
        });
        assertThat(verdicts).contains(false);
    }

    @Test
    void descriptorWithStrayMarksOfImportsEqualsItsText() {
        ProtobufSchema schema = parse(FileDescriptorProto.newBuilder()
                .addDependency("google/protobuf/empty.proto")
                .addAllPublicDependency(List.of(0, 0))
                .addAllWeakDependency(List.of(20, 0, -1))
                .build());

        assertThat(ProtobufSchema.parse(schema.text(), List.of()).normalForm()).isEqualTo(schema.normalForm());
    }

    @Test
    void damagedDescriptorIsRefusedOrCanBePrinted() throws InterruptedException {
        SeededTestRunner.forEach(20, 3_000, seed -> {
            Random random = new Random(seed);
            byte[] descriptor = new RandomProtoFile(seed).file().toByteArray();
            for (int copy = 0; copy < 10; copy++) {
                byte[] changed = descriptor.clone();
                changed[random.nextInt(changed.length)] = (byte) random.nextInt(random.nextBoolean() ? 16 : 128);
                var _ = check(Base64.getEncoder().encodeToString(changed));
            }
        });
    }

    /**
     * Checks any input: it is refused with a {@link SchemaException}, or it can be printed. For a text, the printed
     * one is the same schema. A search for harmful input can call this.
     *
     * @return whether the input is accepted
     */
    public static boolean check(String input) {
        ProtobufSchema schema;
        try {
            schema = ProtobufSchema.parse(input, List.of());
        } catch (SchemaException refused) {
            return false;
        }
        String printed =
                ProtobufSchema.ofDescriptor(schema.descriptor(), List.of()).text();
        // A descriptor can say what no text can, such as a oneof whose fields are apart.
        if (schema.text().equals(printed)) {
            return true;
        }
        assertThatCode(() -> assertThat(
                                ProtobufSchema.parse(printed, List.of()).file().toProto())
                        .isEqualTo(schema.file().toProto()))
                .as("%s%nis printed as%n%s", input, printed)
                .doesNotThrowAnyException();
        return true;
    }

    static ProtobufSchema parse(FileDescriptorProto file) {
        return ProtobufSchema.parse(Base64.getEncoder().encodeToString(file.toByteArray()), List.of());
    }

    private static FileDescriptor built(FileDescriptorProto file) {
        try {
            return FileDescriptor.buildFrom(file, new FileDescriptor[0]);
        } catch (DescriptorValidationException e) {
            throw new AssertionError("the random file is invalid: " + file, e);
        }
    }
}
