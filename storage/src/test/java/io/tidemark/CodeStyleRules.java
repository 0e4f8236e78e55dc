package io.tidemark;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Checks the code style of Java source files: vague names, unfinished code and mocks. Uses the syntax tree of the
 * Java compiler. Not thread-safe.
 */
final class CodeStyleRules extends TreeScanner<Void, List<CodeStyleRules.Violation>> {
    private static final Pattern VAGUE = Pattern.compile(".+(Manager|Helper|Util|Utils|Impl|Base|Info|Data|Common)");
    private static final Pattern UNFINISHED = Pattern.compile("\\b(TO[D]O|FIX[M]E)\\b|@[D]isabled\\b");
    private static final Pattern MOCKS = Pattern.compile("(org\\.mockito|org\\.easymock|mockit|org\\.powermock)\\..*");

    /**
     * A violation of a code style rule.
     *
     * @param subject the path of the file, or the name of the class
     */
    record Violation(String rule, String subject, String detail) {}

    private String enclosing;

    private CodeStyleRules(CompilationUnitTree unit) {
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
                new CodeStyleRules(unit).scan(unit, violations);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return violations;
    }

    private static void checkText(List<Violation> violations, String path, String source) {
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
        enclosing = outer + "." + node.getSimpleName();
        if (VAGUE.matcher(node.getSimpleName()).matches()) {
            violations.add(new Violation("vague-name", enclosing, "the name is too vague"));
        }
        try {
            return super.visitClass(node, violations);
        } finally {
            enclosing = outer;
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
