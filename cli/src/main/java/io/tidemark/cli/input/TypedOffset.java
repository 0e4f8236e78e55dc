package io.tidemark.cli.input;

import io.tidemark.topic.DroppedOffsets;
import io.tidemark.wire.PartitionData;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * An offset as users of kcat and rpk type it: a number, the start, the end, or so many offsets before the end.
 *
 * @param number negative or 0 if it counts from the end
 */
public record TypedOffset(Origin origin, long number) {
    public static final String START_WORDS = "(?i)earliest|start|beginning|oldest";
    public static final String END_WORDS = "(?i)latest|end|newest";

    /** From where the number counts. */
    public enum Origin {
        ZERO,
        START,
        END
    }

    /** Returns whether it is a plain offset, which has a meaning in only one partition. */
    public boolean isAbsolute() {
        return origin == Origin.ZERO;
    }

    /** Returns the offset in a partition with these ends. Only an absolute one can lie outside of them. */
    public long between(long start, long end, DroppedOffsets dropped) {
        return switch (origin) {
            case ZERO -> number;
            case START -> start;
            case END -> Math.max(start, number == 0 ? end : dropped.before(end, -number));
        };
    }

    /** Returns the gaps that the API lists for a partition. */
    public static DroppedOffsets droppedIn(PartitionData partition) {
        return new DroppedOffsets(partition.droppedOffsets().stream()
                .map(range -> new DroppedOffsets.Range(range.fromOffset(), range.toOffset()))
                .toList());
    }

    /** Reads the value of an option. */
    public static final class Converter implements ITypeConverter<TypedOffset> {
        @Override
        public TypedOffset convert(String text) {
            if (text.matches(START_WORDS) || text.matches(END_WORDS)) {
                return new TypedOffset(text.matches(START_WORDS) ? Origin.START : Origin.END, 0);
            }
            try {
                long number = Long.parseLong(text);
                return new TypedOffset(number < 0 ? Origin.END : Origin.ZERO, number);
            } catch (NumberFormatException _) {
                throw new TypeConversionException(text + " is not an offset such as 4711, -5, start or end");
            }
        }
    }
}
