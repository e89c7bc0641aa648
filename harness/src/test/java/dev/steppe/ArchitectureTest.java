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
 * The packages of harness, each below those that use it. A new package is a new row: name, kind, packages it may use.
 */
final class ArchitectureTest {
    private static final PackageTable PACKAGES =
            PackageTable.under("dev.steppe").allBelow().packages("""
                    budget           | IO |
                    text             | IO |
                    agent.json       | IO | text
                    agent.api        | IO | agent.json
                    ip               | IO |
                    hcl              | IO | budget ip text
                    jobfile          | IO | agent.json hcl text
                    fault            | IO |
                    check            | IO | fault
                    check.scheduling | IO |
                    client.driver    | IO |
                    client.files     | IO |
                    client.process   | IO | client.driver client.files
                    client.docker    | IO | client.driver client.files text
                    client.qemu      | IO | client.driver client.files client.process
                    download         | IO |
                    client.archive   | IO | client.files
                    client.artifact  | IO | client.archive client.files download
                    client.fingerprint | IO | client.driver ip
                    client.template  | IO | budget
                    client           | IO | agent.api agent.json client.archive client.artifact client.driver client.files client.fingerprint client.template download
                    agent.variable   | IO | client
                    agent.log        | IO |
                    agent.tls        | IO |
                    agent.snapshot   | IO |
                    agent.http       | IO | agent.api agent.json agent.log agent.snapshot agent.tls agent.variable budget client client.driver client.fingerprint download hcl jobfile
                    cluster          | IO |
                    agent.client     | IO | client client.driver cluster download
                    agent.remote     | IO |
                    agent.config     | IO | agent.json agent.log client client.artifact client.driver client.fingerprint cluster hcl ip text
                    agent.process    | IO | agent.client agent.config agent.http agent.log agent.tls agent.variable client cluster download
                    agent.dev        | IO | agent.api agent.client agent.http agent.process agent.variable client cluster
                    demo             | IO | cluster text
                    workload         | IO |
                    doctor           | IO |
                    gate             | IO | hcl
                    load             | IO | agent.http agent.json agent.process agent.variable cluster doctor text workload
                    load.report      | IO |
                    place            | IO | agent.json
                    replay           | IO | text
                    sim              | IO | check fault
                    sim.region       | IO | agent.client agent.json check client client.driver cluster fault sim
                    cli              | IO | agent.config agent.dev agent.json agent.log agent.process agent.remote agent.snapshot agent.tls agent.variable cluster demo doctor gate hcl jobfile load load.report place replay sim sim.region text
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
