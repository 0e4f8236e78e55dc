package io.tidemark.api.contract;

import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.DocTree;
import com.sun.source.doctree.LiteralTree;
import com.sun.source.doctree.ParamTree;
import com.sun.source.doctree.StartElementTree;
import com.sun.source.doctree.TextTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The Javadoc of the types in the module {@code wire} and of their members, as Markdown. */
final class WireJavadoc {
    /** By names such as {@code Cost}, {@code Cost.Server} and {@code Cost.Server.address}. */
    private final Map<String, List<? extends DocTree>> texts = new HashMap<>();

    WireJavadoc(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            DocTrees trees = DocTrees.instance(task);
            for (CompilationUnitTree unit : task.parse()) {
                unit.getTypeDecls().forEach(type -> read(trees, new TreePath(new TreePath(unit), type), ""));
            }
        }
    }

    String of(Class<?> type) {
        return markdown(texts.getOrDefault(nameOf(type), List.of()));
    }

    /** @param member a record component or an enum constant */
    String of(Class<?> type, String member) {
        return markdown(texts.getOrDefault(nameOf(type) + "." + member, List.of()));
    }

    private static String nameOf(Class<?> type) {
        return type.getCanonicalName().substring(type.getPackageName().length() + 1);
    }

    private void read(DocTrees trees, TreePath path, String outer) {
        switch (path.getLeaf()) {
            case ClassTree type -> {
                String name = outer + type.getSimpleName();
                type.getMembers().forEach(member -> read(trees, new TreePath(path, member), name + "."));
                keep(name, trees.getDocCommentTree(path));
            }
            case VariableTree constant -> keep(outer + constant.getName(), trees.getDocCommentTree(path));
            default -> {}
        }
    }

    private void keep(String name, DocCommentTree comment) {
        if (comment == null) {
            return;
        }
        texts.put(name, comment.getFullBody());
        for (DocTree tag : comment.getBlockTags()) {
            if (tag instanceof ParamTree param) {
                texts.put(name + "." + param.getName(), param.getDescription());
            }
        }
    }

    private static String markdown(List<? extends DocTree> parts) {
        return parts.stream()
                .map(WireJavadoc::markdown)
                .collect(Collectors.joining())
                .strip()
                .replace(" \n", "\n");
    }

    private static String markdown(DocTree part) {
        return switch (part) {
            case TextTree text -> text.getBody().replaceAll("\\s+", " ");
            case LiteralTree code -> "`" + code.getBody().getBody().replaceAll("\\s+", " ") + "`";
            case StartElementTree element when element.getName().contentEquals("p") -> "\n\n";
            default ->
                throw new IllegalArgumentException("A description can contain only text, {@code} and <p>: " + part);
        };
    }
}
