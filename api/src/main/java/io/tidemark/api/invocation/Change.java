package io.tidemark.api.invocation;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;

/** What a request changes, as fields for the {@link ChangeLog}. No field may have a secret or a record. Immutable. */
public final class Change {
    public static final Change WITHOUT_FIELDS = new Change("");

    private final String fields;

    private Change(String fields) {
        this.fields = fields;
    }

    /** @param name a constant; only the value can be a client's text */
    public static Change of(String name, Object value) {
        return new Change(" " + name + "=" + LogText.of(value.toString()));
    }

    public static Change of(AclBinding acl) {
        return of("principal", acl.entry().principal())
                .with("permission", acl.entry().permissionType())
                .with("acl_operation", acl.entry().operation())
                .with("resource_type", acl.pattern().resourceType())
                .with("resource_name", acl.pattern().name())
                .with("pattern_type", acl.pattern().patternType())
                .with("host", acl.entry().host());
    }

    public Change with(String name, Object value) {
        return with(of(name, value));
    }

    public Change with(Change more) {
        return new Change(fields + more.fields);
    }

    public Change withOptional(String name, Optional<?> value) {
        return value.map(present -> with(name, present)).orElse(this);
    }

    /** Adds a field with a list, such as {@code offsets="0:15, 1:7"}, unless the list is empty. */
    public <T> Change withPairs(String name, Collection<T> entries, Function<T, ?> key, Function<T, ?> value) {
        return entries.isEmpty()
                ? this
                : with(
                        name,
                        entries.stream()
                                .map(entry -> key.apply(entry) + ":" + value.apply(entry))
                                .collect(Collectors.joining(", ")));
    }

    /** Marks a change that has failed in a way that may still have stored it. */
    public Change withUnknownOutcome() {
        return with("outcome", "unknown");
    }

    /** Returns the fields, each with a space before it. */
    @Override
    public String toString() {
        return fields;
    }
}
