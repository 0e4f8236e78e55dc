package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TextLinesTest {
    private static final List<String> PARTS = List.of("\n", "\r", "\r\n", "a", "ä", "😀", "\u2028", "x".repeat(9_000));

    @Test
    void linesEqualThoseOfJavaHoweverTheTextArrives() throws IOException {
        Random random = new Random(SeededTestRunner.firstSeed(1));
        for (int i = 0; i < 2_000; i++) {
            String text = random.ints(random.nextInt(10), 0, PARTS.size())
                    .mapToObj(PARTS::get)
                    .collect(Collectors.joining());
            TextLines lines =
                    new TextLines(inPieces(text, () -> random.nextInt(8) == 0 ? 10_000 : 1 + random.nextInt(3)));

            List<String> found = new ArrayList<>();
            for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
                found.add(line.get());
            }

            assertThat(found).isEqualTo(text.lines().toList());
        }
    }

    @Test
    void lineThatEndsWithCarriageReturnDoesNotWaitForMore() throws IOException {
        Reader text = inPieces("a\rb", () -> 2);

        assertThat(new TextLines(text).next()).hasValue("a");
        assertThat(text.read()).isEqualTo('b');
    }

    private static Reader inPieces(String text, IntSupplier sizes) {
        return new StringReader(text) {
            @Override
            public int read(char[] target, int offset, int length) throws IOException {
                return super.read(target, offset, Math.min(length, sizes.getAsInt()));
            }
        };
    }
}
