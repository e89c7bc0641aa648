package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").ofOtherModules("""
            console hcl
            """).packages("""
            gate.fork    | IO |
            gate.compare | IO | gate.fork
            gate.run     | IO | gate.compare gate.fork
            gate.report  | IO | gate.compare gate.run
            gate         | IO | gate.compare gate.report gate.run
            """);
    }
}
