package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").ofOtherModules("""
            feasible hcl keyvalue model.condition model.job model.job.need model.job.policy model.node
            model.placement model.refusal model.time text
            """).packages("""
            jobspec | IO |
            jobfile | IO | jobspec
            """);
    }
}
