package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").ofOtherModules("""
            pattern
            """).packages("""
            budget | IO |
            ip     | IO |
            text   | IO |
            hcl    | IO | budget ip text
            """);
    }
}
