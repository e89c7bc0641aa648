package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").ofOtherModules("""
            api applier client client.fingerprint client.machine client.driver client.link client.session codec command feasible fsm gateway
            jobspec leader model.config model.field model.job model.job.need model.job.policy model.node model.placement
            model.retention model.rollout multiregion planner raft.api raft.api.machine raft.core raft.log
            raft.message raft.node raft.node.flight raft.quorum raft.snapshot
            raft.storage.memory rank region region.spi runtime server.planning state state.proposal
            transport transport.memory keyvalue model.acl model.quota replication model.condition model.reason model.refusal
            raft.storage queue rebalance model.volume leader.node server
            backlog claim move pipeline worker
            """).packages("""
            check.driver     | IO |
            check.scheduling | IO |
            child            | IO |
            fault            | IO |
            check            | IO | fault
            workload         | IO | fault
            sim              | IO | check fault
            sim.engine       | IO | check fault sim workload
            sim.region       | IO | check fault sim
            """);
    }
}
