package io.tidemark.server.kafka;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;

/** Fills the lists of a request with equal entries. Kafka's JSON converters would need minutes for that. */
final class LongLists {
    /** With so many equal keys, work that grows with their cube is a hang. */
    private static final int LENGTH = 13_000;

    private LongLists() {}

    /** Makes one list after the other long, and calls the action with its name meanwhile. */
    static void forEach(Message message, Consumer<String> action) throws ReflectiveOperationException {
        for (Field field : message.getClass().getDeclaredFields()) {
            field.setAccessible(true);
            if (field.get(message) instanceof Collection<?> list && !list.isEmpty()) {
                Object first = list.iterator().next();
                field.set(message, repeated(list, first));
                action.accept(field.getName());
                field.set(message, list);
                if (first instanceof Message inner) {
                    forEach(inner, name -> action.accept(field.getName() + "." + name));
                }
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static Collection<Object> repeated(Collection<?> list, Object entry) throws ReflectiveOperationException {
        Collection<Object> repeated = list instanceof ImplicitLinkedHashCollection
                ? (Collection<Object>) list.getClass().getConstructor(int.class).newInstance(LENGTH + 1)
                : new ArrayList<>();
        for (int i = 0; i < LENGTH; i++) {
            repeated.add(entry instanceof Message inner ? inner.duplicate() : entry);
        }
        return repeated;
    }
}
