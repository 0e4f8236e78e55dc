package io.tidemark.client;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads the end of one method from a class file. Libraries for that refuse each Java that is newer than they are. */
final class ClassCode {
    private static final int INVOKE_VIRTUAL = 0xB6;
    private static final int INVOKE_STATIC = 0xB8;
    private static final int INVOKE_INTERFACE = 0xB9;
    private static final short POP_AND_RETURN = 0x57B1;

    private final DataInputStream in;
    private final String[] texts;
    /** For a method, the constant with its name and type. For that, the constant with its descriptor. */
    private final int[] links;

    ClassCode(InputStream file) throws IOException {
        in = new DataInputStream(file);
        in.skipNBytes(8); // magic and version
        texts = new String[in.readUnsignedShort()];
        links = new int[texts.length];
        for (int i = 1; i < texts.length; i++) {
            // The tags are in section 4.4 of the specification of the JVM.
            switch (in.readUnsignedByte()) {
                case 1 -> texts[i] = in.readUTF();
                case 10, 11, 12 -> links[i] = in.readInt() & 0xFFFF;
                case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> {
                    in.skipNBytes(8);
                    i++;
                }
                default -> throw new IOException("a constant of an unknown kind");
            }
        }
        in.skipNBytes(6); // flags, class and superclass
        in.skipNBytes(2L * in.readUnsignedShort());
    }

    /** Returns the descriptor of the call whose result the method drops, if that is all that its last line does. */
    Optional<String> droppedCall(String method) throws IOException {
        for (int fieldsThenMethods = 0; fieldsThenMethods < 2; fieldsThenMethods++) {
            for (int members = in.readUnsignedShort(); members > 0; members--) {
                in.skipNBytes(2); // flags
                String name = texts[in.readUnsignedShort()];
                in.skipNBytes(2); // descriptor
                for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
                    String kind = texts[in.readUnsignedShort()];
                    ByteBuffer content = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                    if (name.equals(method) && kind.equals("Code")) {
                        return droppedCall(content);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> droppedCall(ByteBuffer code) {
        int length = code.getInt(4);
        int end = 8 + length;
        if (length < 5 || code.getShort(end - 2) != POP_AND_RETURN || hasLineAt(length - 1, code.position(end))) {
            return Optional.empty();
        }
        boolean isInterface =
                length >= 7 && Byte.toUnsignedInt(code.get(end - 7)) == INVOKE_INTERFACE && code.get(end - 3) == 0;
        int call = end - (isInterface ? 7 : 5);
        int operation = Byte.toUnsignedInt(code.get(call));
        int method = code.getChar(call + 1);
        boolean isCall = isInterface || (operation >= INVOKE_VIRTUAL && operation <= INVOKE_STATIC);
        return Optional.ofNullable(isCall && method < links.length ? texts[links[links[method]]] : null);
    }

    /** The closing brace of a block has a line of its own. A block may well start something that it does not wait for. */
    private boolean hasLineAt(int position, ByteBuffer rest) {
        int exceptions = rest.getChar();
        rest.position(rest.position() + 8 * exceptions);
        for (int attributes = rest.getChar(); attributes > 0; attributes--) {
            String kind = texts[rest.getChar()];
            int end = rest.getInt() + rest.position();
            if (kind.equals("LineNumberTable") && rest.getChar(end - 4) == position) {
                return true;
            }
            rest.position(end);
        }
        return false;
    }
}
