package io.tidemark.schemas.protobuf;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UninitializedMessageException;
import io.tidemark.schemas.format.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns the options that the parser has noted by name into fields, with the library's text format. An option that
 * nothing declares stays as it is, because records can be decoded without it.
 *
 * @param isLastPass whether a standard option with a wrong value is an error
 */
record OptionInterpreter(ExtensionRegistry extensions, boolean isLastPass) {
    static final String OPTIONS = "options";
    static final String UNINTERPRETED = "uninterpreted_option";

    void interpret(Message.Builder element, String fullName) {
        FieldDescriptor optionsField = element.getDescriptorForType().findFieldByName(OPTIONS);
        if (optionsField == null || !element.hasField(optionsField)) {
            return;
        }
        Message given = (Message) element.getField(optionsField);
        FieldDescriptor noted = given.getDescriptorForType().findFieldByName(UNINTERPRETED);
        Message.Builder options = given.toBuilder().clearField(noted);
        for (Object each : (List<?>) given.getField(noted)) {
            valueOf((UninterpretedOption) each, given, fullName)
                    .ifPresentOrElse(options::mergeFrom, () -> options.addRepeatedField(noted, each));
        }
        Message result = options.build();
        if (result.getSerializedSize() == 0) {
            element.clearField(optionsField);
        } else {
            element.setField(optionsField, result);
        }
    }

    /** Returns options that have only this one. */
    private Optional<Message> valueOf(UninterpretedOption option, Message options, String scope) {
        List<FieldDescriptor> path = path(option, options.getDescriptorForType(), scope);
        if (path.isEmpty()) {
            return Optional.empty();
        }
        String text = path.stream()
                        .map(field -> field.isExtension() ? "[" + field.getFullName() + "]" : field.getName())
                        .collect(joining(" { "))
                + ": " + OptionText.value(option) + " }".repeat(path.size() - 1);
        try {
            Message.Builder single = options.newBuilderForType();
            TextFormat.merge(text, extensions, single);
            return Optional.of(single.build());
        } catch (TextFormat.ParseException | UninitializedMessageException _) {
            if (isLastPass && path.stream().noneMatch(FieldDescriptor::isExtension)) {
                throw SchemaException.badSchema("at " + (scope.isEmpty() ? "the file" : scope) + ": the option "
                        + OptionText.name(option) + " cannot have the value " + OptionText.value(option) + ".");
            }
            return Optional.empty();
        }
    }

    /** Returns the field for each part of the option's name; none if one of them is not declared. */
    private List<FieldDescriptor> path(UninterpretedOption option, Descriptor options, String scope) {
        List<FieldDescriptor> path = new ArrayList<>();
        Descriptor owner = options;
        for (UninterpretedOption.NamePart part : option.getNameList()) {
            FieldDescriptor field = owner == null ? null : find(part, owner, scope);
            if (field == null
                    || field.getName().equals(UNINTERPRETED)
                    || !field.getContainingType().equals(owner)) {
                return List.of();
            }
            path.add(field);
            owner = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE ? field.getMessageType() : null;
        }
        return path;
    }

    private @Nullable FieldDescriptor find(UninterpretedOption.NamePart part, Descriptor owner, String scope) {
        String name = part.getNamePart();
        if (!part.getIsExtension()) {
            return owner.findFieldByName(name);
        }
        for (String outer = scope; ; outer = outer.substring(0, Math.max(0, outer.lastIndexOf('.')))) {
            ExtensionRegistry.ExtensionInfo found = extensions.findImmutableExtensionByName(
                    name.startsWith(".") ? name.substring(1) : Symbols.join(outer, name));
            if (found != null || outer.isEmpty()) {
                return found == null ? null : found.descriptor;
            }
        }
    }
}
