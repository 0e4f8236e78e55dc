package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.tidemark.ArchitectureRules;
import io.tidemark.Exhaustive;
import io.tidemark.RepositoryFiles;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between the CLI's packages. */
@Exhaustive
final class CliArchitectureTest {
    /** Each package may use only the packages that are before it in this list. */
    private static final List<String> ORDER = Stream.of(
                    "cli.input",
                    "cli.client",
                    "cli.records",
                    "cli.load",
                    "cli.manage",
                    "cli.schemas",
                    "cli.check",
                    "cli.storage",
                    "cli.access",
                    "cli.page",
                    "cli")
            .map(name -> "io.tidemark." + name)
            .toList();

    private static final JavaClasses CLASSES = ArchitectureRules.productionClasses("io.tidemark.cli");

    @Test
    void noPackageUsesALaterOne() throws IOException {
        ArchitectureRules.inOrder(ORDER).forEach(rule -> rule.check(CLASSES));
        assertThat(ArchitectureRules.importsOutOfOrder(ORDER, RepositoryFiles.java()))
                .isEmpty();
    }

    @Test
    void orderNamesExactlyThePackagesThatExist() {
        assertThat(CLASSES.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrderElementsOf(ORDER);
    }
}
