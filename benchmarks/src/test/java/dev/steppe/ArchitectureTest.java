package dev.steppe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.steppe.architecture.PackageTable;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The packages of benchmarks, each below those that use it. A new package is a new row: name, kind, packages it may
 * use.
 */
final class ArchitectureTest {
    private static final PackageTable PACKAGES =
            PackageTable.under("dev.steppe.benchmarks").allBelow().packages("""
                    api      | IO |
                    baseline | IO |
                    fenzo    | IO |
                    fixture  | IO |
                    history  | IO |
                    load     | IO |
                    log      | IO | baseline
                    raft     | IO |
                    peer     | IO | fixture raft
                    place    | IO | baseline fenzo fixture
                    replay   | IO |
                    state    | IO | baseline fixture
                    """);

    private static final JavaClasses CLASSES = new ClassFileImporter().importPath(Path.of("target", "classes"));

    @Test
    void everyPackageHasARowAndEveryRowAClass() {
        assertEquals(List.of(), PACKAGES.unmatched(CLASSES));
    }

    @Test
    @Tag("portable")
    void packagesUseOnlyWhatTheTableAllows() {
        assertEquals(List.of(), PACKAGES.forbiddenUses(CLASSES));
    }

    @Test
    void deterministicPackagesTouchNoClocksThreadsOrFiles() {
        assertEquals(List.of(), PACKAGES.forbiddenApis(CLASSES));
    }
}
