package io.tidemark;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;

/** The rules that the architecture tests of storage and of the server share. */
public final class ArchitectureRules {
    /** Methods and fields that read the system's clock or sleep, in the form that {@link #banAccess} takes. */
    public static final List<String> SYSTEM_TIME = List.of(
            "java.lang.System.currentTimeMillis",
            "java.lang.System.nanoTime",
            "java.lang.Thread.sleep",
            "java.time.Clock.system",
            "java.time.Clock.systemDefaultZone",
            "java.time.Clock.systemUTC",
            "java.time.Instant.now()",
            "java.time.InstantSource.system",
            "java.time.LocalDate.now()",
            "java.time.LocalDateTime.now()",
            "java.time.OffsetDateTime.now()",
            "java.time.ZonedDateTime.now()",
            "java.util.Date.<init>()",
            "java.util.concurrent.TimeUnit.sleep",
            "java.util.concurrent.locks.LockSupport.parkNanos",
            "java.util.concurrent.locks.LockSupport.parkUntil",
            "org.apache.kafka.common.utils.Time.SYSTEM",
            "org.apache.kafka.common.utils.Utils.sleep");

    private static final Pattern PACKAGE = Pattern.compile("^package ([\\w.]+);", Pattern.MULTILINE);
    private static final Pattern IMPORTED_PACKAGE =
            Pattern.compile("^import (?:static )?([a-z0-9.]+)\\.[A-Z]", Pattern.MULTILINE);

    private ArchitectureRules() {}

    /** Reads the production classes in these packages, and below them. */
    public static JavaClasses productionClasses(String... packages) {
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages(packages);
    }

    /** Returns rules that forbid each package of the list to use a later one. */
    public static List<ArchRule> inOrder(List<String> packages) {
        return IntStream.range(0, packages.size() - 1)
                .mapToObj(i -> ban(packages.get(i), packages.subList(i + 1, packages.size())))
                .toList();
    }

    /**
     * Returns the imports in main code that go against the order of the packages. This finds what {@link #inOrder}
     * cannot see in compiled classes: the use of a constant, which the compiler copies.
     *
     * @param sources the text of each file, by its path
     */
    public static List<String> importsOutOfOrder(List<String> packages, Map<String, String> sources) {
        List<String> violations = new ArrayList<>();
        sources.forEach((path, source) -> {
            Matcher own = PACKAGE.matcher(source);
            if (path.contains("/src/main/") && own.find() && packages.contains(own.group(1))) {
                int rank = packages.indexOf(own.group(1));
                IMPORTED_PACKAGE
                        .matcher(source)
                        .results()
                        .map(imported -> imported.group(1))
                        .filter(imported -> packages.indexOf(imported) > rank)
                        .forEach(imported -> violations.add(path + " imports " + imported));
            }
        });
        return violations;
    }

    /** Returns a rule that forbids a package to use the others. */
    static ArchRule ban(String user, List<String> used) {
        return noClasses()
                .that()
                .resideInAPackage(user)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(used.toArray(String[]::new))
                .allowEmptyShould(true);
    }

    /**
     * Returns a rule that forbids the classes in a package, and below it, to use some methods and fields.
     *
     * @param members their full names. A name that ends with {@code ()} means only the method without parameters.
     * @param exceptions the names of the classes that may use them. Their nested classes may too.
     */
    public static ArchRule banAccess(String root, List<String> members, Set<String> exceptions) {
        return noClasses()
                .that()
                .resideInAPackage(root + "..")
                .and(DescribedPredicate.describe("are no exceptions", type -> !exceptions.contains(outermost(type))))
                .should()
                .accessTargetWhere(DescribedPredicate.describe("is forbidden", access -> isOneOf(members, access)))
                .allowEmptyShould(true);
    }

    /** Returns the names of the classes that use one of the members. A nested class counts as its outer class. */
    public static List<String> usersOf(List<String> members, JavaClasses classes) {
        return classes.stream()
                .filter(type -> type.getAccessesFromSelf().stream().anyMatch(access -> isOneOf(members, access)))
                .map(ArchitectureRules::outermost)
                .distinct()
                .toList();
    }

    private static String outermost(JavaClass type) {
        return type.getEnclosingClass().map(ArchitectureRules::outermost).orElseGet(type::getName);
    }

    private static boolean isOneOf(List<String> members, JavaAccess<?> access) {
        String name =
                access.getTargetOwner().getName() + "." + access.getTarget().getName();
        return members.contains(name) || members.contains(access.getTarget().getFullName());
    }

    /** Compiles sample code into an empty directory, to test a rule with it. Each source has one type. */
    public static JavaClasses compile(List<String> sources, Path classes) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-d", classes.toString(), "-cp", classes.toString(), "-proc:none"));
        for (int i = 0; i < sources.size(); i++) {
            String type = sources.get(i).replaceFirst("(?s).*?(?:class|interface) (\\w+).*", "$1");
            Path file = Files.createDirectories(classes.resolve("source" + i)).resolve(type + ".java");
            arguments.add(Files.writeString(file, sources.get(i)).toString());
        }
        int exit = ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new));
        assertThat(exit).as("compiling %s", sources).isZero();
        return new ClassFileImporter().importPath(classes);
    }
}
