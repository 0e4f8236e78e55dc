package io.tidemark.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import io.tidemark.schemas.format.SchemaException;
import java.util.Map;
import java.util.Optional;

/**
 * Parses the text of a {@code .proto} file into a descriptor. Like protoc's parser, it leaves the names of types and
 * options as they are written.
 */
final class FileParser {
    private static final Map<String, Edition> EDITIONS =
            Map.of("2023", Edition.EDITION_2023, "2024", Edition.EDITION_2024);

    private final FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
    private final Tokens tokens;
    private final OptionParser options;

    private FileParser(String text) {
        this.tokens = new Tokens(text);
        this.options = new OptionParser(tokens);
    }

    /** @throws SchemaException with line and column, if the text is not valid */
    static FileDescriptorProto parse(String text) {
        return new FileParser(text).file();
    }

    private FileDescriptorProto file() {
        if (tokens.kind() == Tokens.Kind.END) {
            throw SchemaException.badSchema("it is empty.");
        }
        syntax();
        TypeParser types = new TypeParser(tokens, new FieldParser(tokens, file.getSyntax()));
        while (tokens.kind() != Tokens.Kind.END) {
            if (!tokens.accept(";")
                    && !options.acceptStatement(
                            option -> file.getOptionsBuilder().addUninterpretedOption(option))
                    && !types.acceptDeclaration(file::addMessageType, file::addEnumType, file::addExtension)) {
                otherStatement();
            }
        }
        return file.build();
    }

    private void syntax() {
        if (tokens.accept("syntax")) {
            tokens.expect("=");
            file.setSyntax(tokens.string());
            if (!file.getSyntax().equals("proto2") && !file.getSyntax().equals("proto3")) {
                throw tokens.error("the syntax must be \"proto2\" or \"proto3\"");
            }
            tokens.expect(";");
        } else if (tokens.accept("edition")) {
            tokens.expect("=");
            file.setSyntax("editions")
                    .setEdition(Optional.ofNullable(EDITIONS.get(tokens.string()))
                            .orElseThrow(() -> tokens.error("the edition must be \"2023\" or \"2024\"")));
            tokens.expect(";");
        } else {
            file.setSyntax("proto2");
        }
    }

    private void otherStatement() {
        if (tokens.accept("import")) {
            importStatement();
        } else if (!file.hasPackage() && tokens.accept("package")) {
            file.setPackage(tokens.dottedName());
            tokens.expect(";");
        } else if (tokens.accept("service")) {
            service(file.addServiceBuilder().setName(tokens.word()));
        } else {
            throw tokens.expected("a declaration such as \"message\"");
        }
    }

    private void importStatement() {
        if (tokens.accept("option")) {
            file.addOptionDependency(tokens.string());
        } else {
            if (tokens.accept("public")) {
                file.addPublicDependency(file.getDependencyCount());
            } else if (tokens.accept("weak")) {
                file.addWeakDependency(file.getDependencyCount());
            }
            file.addDependency(tokens.string());
        }
        tokens.expect(";");
    }

    private void service(ServiceDescriptorProto.Builder service) {
        tokens.block(() -> {
            if (!options.acceptStatement(option -> service.getOptionsBuilder().addUninterpretedOption(option))) {
                tokens.expect("rpc");
                method(service.addMethodBuilder().setName(tokens.word()));
            }
        });
    }

    private void method(MethodDescriptorProto.Builder method) {
        tokens.expect("(");
        method.setClientStreaming(tokens.accept("stream")).setInputType(tokens.dottedName());
        tokens.expect(")");
        tokens.expect("returns");
        tokens.expect("(");
        method.setServerStreaming(tokens.accept("stream")).setOutputType(tokens.dottedName());
        tokens.expect(")");
        if (!tokens.accept(";")) {
            tokens.block(() -> {
                if (!options.acceptStatement(
                        option -> method.getOptionsBuilder().addUninterpretedOption(option))) {
                    throw tokens.expected("\"option\"");
                }
            });
        }
    }
}
