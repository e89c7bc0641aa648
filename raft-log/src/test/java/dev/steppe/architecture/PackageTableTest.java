package dev.steppe.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules against fixture packages that break them, also where ArchUnit reads the classes of another JDK. */
@Tag("portable")
@Tag("check")
final class PackageTableTest {
    private static final String ROOT = "dev.steppe.architecture.fixture";
    private static final JavaClasses CLASSES = new ClassFileImporter().importPackages(ROOT);

    private static PackageTable table(String rows) {
        return PackageTable.under(ROOT).packages(rows);
    }

    @Test
    void namesPackagesWithoutARow() {
        assertEquals(
                List.of("shell has no row in the table but contains " + ROOT + ".shell.Clockwork"),
                table("base | DETERMINISTIC |\n pure | DETERMINISTIC |").unmatched(CLASSES));
    }

    @Test
    void namesRowsWithoutAClass() {
        assertEquals(
                List.of("gone has a row in the table but no class"),
                table("base | DETERMINISTIC |\n shell | IO |\n pure | IO |\n gone | IO |")
                        .unmatched(CLASSES));
    }

    @Test
    void refusesUseThatIsNotInTheTable() {
        List<String> uses = table("base | DETERMINISTIC |\n shell | IO |\n pure | DETERMINISTIC |")
                .forbiddenUses(CLASSES);
        assertEquals(1, uses.size(), uses::toString);
        assertTrue(uses.get(0).startsWith("pure may not use shell: "), uses::toString);
    }

    @Test
    void allowsUseThatIsInTheTable() {
        assertEquals(
                List.of(),
                table("base | DETERMINISTIC |\n shell | IO |\n pure | IO | *").forbiddenUses(CLASSES));
    }

    @Test
    void findsClockAndRandomNumbersInDeterministicPackages() {
        List<String> uses = table("base | DETERMINISTIC |\n shell | IO |\n pure | DETERMINISTIC |")
                .forbiddenApis(CLASSES);
        assertTrue(uses.stream().anyMatch(use -> use.contains("java.time.Instant.now()")), uses::toString);
        assertTrue(uses.stream().anyMatch(use -> use.contains("java.util.Random")), uses::toString);
        assertTrue(uses.stream().noneMatch(use -> use.contains("Clockwork.nowNs() calls")), uses::toString);
        assertTrue(uses.stream().noneMatch(use -> use.contains("pure.sbe")), uses::toString);
    }

    @Test
    void refusesTableInWhichADeterministicPackageUsesIo() {
        assertThrows(IllegalArgumentException.class, () -> table("shell | IO |\n pure | DETERMINISTIC | shell"));
        assertThrows(IllegalArgumentException.class, () -> table("shell | IO |\n port | API | shell"));
    }

    @Test
    void refusesUseOfARowFurtherDown() {
        assertThrows(
                IllegalArgumentException.class, () -> table("pure | DETERMINISTIC | base\n base | DETERMINISTIC |"));
    }
}
