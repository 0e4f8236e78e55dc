package io.tidemark;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Checks the code style of Java source files: lengths, numbers of parameters, vague names, unfinished code and
 * mocks. Uses the syntax tree of the Java compiler. Not thread-safe.
 */
final class CodeStyleRules extends TreeScanner<Void, List<CodeStyleRules.Violation>> {
    static final int MAX_FILE_LINES = 350;
    static final int MAX_METHOD_LINES = 50;
    static final int MAX_PARAMETERS = 5;
    static final int MAX_COMPONENTS = 8;
    static final int MAX_PACKAGE_FILES = 20;

    private static final Pattern VAGUE = Pattern.compile(".+(Manager|Helper|Util|Utils|Impl|Base|Info|Data|Common)");
    private static final Pattern UNFINISHED = Pattern.compile("\\b(TO[D]O|FIX[M]E)\\b|@[D]isabled\\b");
    private static final Pattern MOCKS = Pattern.compile("(org\\.mockito|org\\.easymock|mockit|org\\.powermock)\\..*");

    /**
     * A violation of a code style rule.
     *
     * @param subject the path of the file, or the name of the class or method
     */
    record Violation(String rule, String subject, String detail) {}

    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private String enclosing;
    private boolean inRecord;

    private CodeStyleRules(CompilationUnitTree unit, SourcePositions positions) {
        this.unit = unit;
        this.positions = positions;
        this.enclosing = String.valueOf(unit.getPackageName());
    }

    /**
     * Checks source files.
     *
     * @param sources the text of each file, by its path
     */
    static List<Violation> check(Map<String, String> sources) {
        List<Violation> violations = new ArrayList<>();
        sources.forEach((path, source) -> checkText(violations, path, source));
        List<InMemorySourceFile> files =
                sources.values().stream().map(InMemorySourceFile::new).toList();
        // Parses all files with one compiler task, because starting the compiler takes much longer than parsing a file.
        JavacTask task = (JavacTask)
                ToolProvider.getSystemJavaCompiler().getTask(null, null, null, List.of("-proc:none"), null, files);
        try {
            for (CompilationUnitTree unit : task.parse()) {
                new CodeStyleRules(unit, Trees.instance(task).getSourcePositions()).scan(unit, violations);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return violations;
    }

    private static void checkText(List<Violation> violations, String path, String source) {
        limit(violations, "file-lines", path, source.lines().count(), MAX_FILE_LINES);
        UNFINISHED
                .matcher(source)
                .results()
                .forEach(found -> violations.add(new Violation("unfinished", path, found.group())));
    }

    @Override
    public Void visitImport(ImportTree node, List<Violation> violations) {
        String name = node.getQualifiedIdentifier().toString();
        if (MOCKS.matcher(name).matches()) {
            violations.add(new Violation("mocks", enclosing, name));
        }
        return super.visitImport(node, violations);
    }

    @Override
    public Void visitClass(ClassTree node, List<Violation> violations) {
        String outer = enclosing;
        boolean outerIsRecord = inRecord;
        enclosing = outer + "." + node.getSimpleName();
        inRecord = node.getKind() == Tree.Kind.RECORD;
        if (VAGUE.matcher(node.getSimpleName()).matches()) {
            violations.add(new Violation("vague-name", enclosing, "the name is too vague"));
        }
        if (inRecord) {
            limit(violations, "components", enclosing, components(node), MAX_COMPONENTS);
        }
        try {
            return super.visitClass(node, violations);
        } finally {
            enclosing = outer;
            inRecord = outerIsRecord;
        }
    }

    @Override
    public Void visitMethod(MethodTree node, List<Violation> violations) {
        String subject = enclosing + "#" + node.getName();
        boolean canonical = inRecord && node.getReturnType() == null;
        limit(violations, "method-lines", subject, lines(node), MAX_METHOD_LINES);
        limit(
                violations,
                "parameters",
                subject,
                node.getParameters().size(),
                canonical ? MAX_COMPONENTS : MAX_PARAMETERS);
        return super.visitMethod(node, violations);
    }

    /** Counts the components of a record. In the syntax tree, the components are the fields that are not static. */
    private static long components(ClassTree node) {
        return node.getMembers().stream()
                .filter(member -> member instanceof VariableTree field
                        && !field.getModifiers().getFlags().contains(Modifier.STATIC))
                .count();
    }

    private long lines(MethodTree node) {
        long first = unit.getLineMap().getLineNumber(positions.getStartPosition(unit, node));
        return unit.getLineMap().getLineNumber(positions.getEndPosition(unit, node)) - first + 1;
    }

    private static void limit(List<Violation> violations, String rule, String subject, long found, int max) {
        if (found > max) {
            violations.add(new Violation(rule, subject, found + " > " + max));
        }
    }

    private static final class InMemorySourceFile extends SimpleJavaFileObject {
        private final String source;

        InMemorySourceFile(String source) {
            super(URI.create("string:///Source.java"), JavaFileObject.Kind.SOURCE);
            this.source = source;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return source;
        }
    }
}
