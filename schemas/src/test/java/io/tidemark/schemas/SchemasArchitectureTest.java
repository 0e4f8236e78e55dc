package io.tidemark.schemas;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.tidemark.ArchitectureRules;
import io.tidemark.Exhaustive;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@Exhaustive
final class SchemasArchitectureTest {
    private static final String ROOT = "io.tidemark.schemas";

    /** Each package may use only the packages that are before it in this list. */
    private static final List<String> ORDER = Stream.of("format", "avro", "json", "protobuf", "registry", "record")
            .map(name -> ROOT + "." + name)
            .toList();

    private static final JavaClasses CLASSES = ArchitectureRules.productionClasses(ROOT);

    @Test
    void packagesUseOnlyEarlierOnes() {
        ArchitectureRules.inOrder(ORDER).forEach(rule -> rule.check(CLASSES));
        assertThat(CLASSES).isNotEmpty().allMatch(type -> ORDER.contains(type.getPackageName()));
    }

    @Test
    void nothingCanOpenAnAddressOrAFile() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.net\\.(URL|Socket|http\\..*)|java\\.io\\.File\\w*|java\\.nio\\.file\\..*")
                .check(CLASSES);
    }

    /** A process that meets no schema loads the registry, and must not load these libraries with it. */
    @Test
    void registryNamesNoLibraryOfAFormat() {
        noClasses()
                .that()
                .resideInAnyPackage(ROOT + ".format", ROOT + ".registry")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.apache.avro..", "com.google..", "com.networknt..")
                .check(CLASSES);
    }

    @Test
    void nothingReadsTheClock() {
        ArchitectureRules.banAccess(ROOT, ArchitectureRules.SYSTEM_TIME, Set.of())
                .check(CLASSES);
    }
}
