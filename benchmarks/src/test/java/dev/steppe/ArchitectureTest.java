package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").ofOtherModules("""
                agent.config agent.process applier archive bench.place bench.raft capacity client codec command feasible
                fsm gateway jobspec leader load
                model.condition model.config model.job model.job.need model.job.policy model.node
                model.placement model.retention model.rollout planner raft.api raft.api.machine raft.log raft.node
                raft.node.flight raft.snapshot raft.storage raft.storage.file region replay runtime server
                server.planning state state.page state.table transport transport.tcp transport.tls workload
                """).packages("""
                benchmarks.api      | IO |
                benchmarks.baseline | IO |
                benchmarks.fenzo    | IO |
                benchmarks.fixture  | IO |
                benchmarks.history  | IO |
                benchmarks.load     | IO |
                benchmarks.log      | IO | benchmarks.baseline
                benchmarks.raft     | IO |
                benchmarks.peer     | IO | benchmarks.fixture benchmarks.raft
                benchmarks.place    | IO | benchmarks.baseline benchmarks.fenzo benchmarks.fixture
                benchmarks.replay   | IO |
                benchmarks.state    | IO | benchmarks.baseline benchmarks.fixture
                """);
    }
}
