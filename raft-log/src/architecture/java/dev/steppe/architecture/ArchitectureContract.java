package dev.steppe.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks the classes of a module against its table of packages. Each module has one subclass. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("check")
public abstract class ArchitectureContract {
    private final JavaClasses classes = new ClassFileImporter().importPath(Path.of("target", "classes"));

    /** The packages of the module. A new package is a new row: name, kind, packages that it may use. */
    protected abstract PackageTable table();

    @Test
    void everyPackageHasARowAndEveryRowAClass() {
        assertEquals(List.of(), table().unmatched(classes));
    }

    @Test
    void packagesUseOnlyWhatTheTableAllows() {
        assertEquals(List.of(), table().forbiddenUses(classes));
    }

    @Test
    void deterministicPackagesTouchNoClocksThreadsOrFiles() {
        assertEquals(List.of(), table().forbiddenApis(classes));
    }
}
