package io.tidemark;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Finds expressions that hide an {@code if} statement. It only parses the sources, so it needs no class path. */
final class HiddenIfFinder extends TreeScanner<Void, Void> {
    static final String SELF_ASSIGNMENT = "One branch assigns the variable to itself, so a reader must compare the"
            + " branches to see that the assignment is conditional. Write an if statement.";
    static final String FILTER_IGNORES_VALUE = "The filter ignores its value, so it looks like a test of that value"
            + " but tests something else. Write an if statement.";

    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final List<String> findings;

    private HiddenIfFinder(CompilationUnitTree unit, SourcePositions positions, List<String> findings) {
        this.unit = unit;
        this.positions = positions;
        this.findings = findings;
    }

    /**
     * Returns one line of the form {@code path:line: reason} for each finding.
     *
     * @param sources the text of each file, by its relative path
     * @throws IllegalArgumentException if a source has a syntax error, which could conceal a finding
     */
    static List<String> findIn(Map<String, String> sources) throws IOException {
        List<JavaFileObject> files = sources.entrySet().stream()
                .map(source -> SimpleJavaFileObject.forSource(URI.create(source.getKey()), source.getValue()))
                .toList();
        DiagnosticCollector<JavaFileObject> errors = new DiagnosticCollector<>();
        JavacTask task = (JavacTask)
                ToolProvider.getSystemJavaCompiler().getTask(null, null, errors, List.of("-proc:none"), null, files);
        SourcePositions positions = Trees.instance(task).getSourcePositions();
        List<String> findings = new ArrayList<>();
        for (CompilationUnitTree unit : task.parse()) {
            new HiddenIfFinder(unit, positions, findings).scan(unit, null);
        }
        if (!errors.getDiagnostics().isEmpty()) {
            throw new IllegalArgumentException("The sources cannot be parsed: " + errors.getDiagnostics());
        }
        return findings;
    }

    @Override
    public Void visitAssignment(AssignmentTree assignment, Void unused) {
        if (hasBranch(assignment.getExpression(), assignment.getVariable().toString())) {
            report(assignment, SELF_ASSIGNMENT);
        }
        return super.visitAssignment(assignment, null);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
        if (call.getMethodSelect() instanceof MemberSelectTree method
                && method.getIdentifier().contentEquals("filter")
                && call.getArguments().size() == 1
                && call.getArguments().getFirst() instanceof LambdaExpressionTree lambda
                && ignoresItsOnlyParameter(lambda)) {
            report(lambda, FILTER_IGNORES_VALUE);
        }
        return super.visitMethodInvocation(call, null);
    }

    /** Returns whether the expression is a conditional that has the variable as a branch, at any depth. */
    private static boolean hasBranch(ExpressionTree expression, String variable) {
        return withoutParentheses(expression) instanceof ConditionalExpressionTree conditional
                && (isOrHasBranch(conditional.getTrueExpression(), variable)
                        || isOrHasBranch(conditional.getFalseExpression(), variable));
    }

    private static boolean isOrHasBranch(ExpressionTree branch, String variable) {
        return withoutParentheses(branch).toString().equals(variable) || hasBranch(branch, variable);
    }

    private static ExpressionTree withoutParentheses(ExpressionTree expression) {
        return expression instanceof ParenthesizedTree outer ? withoutParentheses(outer.getExpression()) : expression;
    }

    private static boolean ignoresItsOnlyParameter(LambdaExpressionTree lambda) {
        if (lambda.getParameters().size() != 1) {
            return false;
        }
        Set<String> usedNames = new HashSet<>();
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitIdentifier(IdentifierTree identifier, Void unused) {
                usedNames.add(identifier.getName().toString());
                return null;
            }
        }.scan(lambda.getBody(), null);
        return !usedNames.contains(lambda.getParameters().getFirst().getName().toString());
    }

    private void report(Tree tree, String reason) {
        long line = unit.getLineMap().getLineNumber(positions.getStartPosition(unit, tree));
        findings.add(unit.getSourceFile().toUri() + ":" + line + ": " + reason);
    }
}
