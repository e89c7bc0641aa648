package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").below("""
                pattern          | DETERMINISTIC |
                raft.api         | API           |
                raft.api.machine | API           |
                runtime          | IO            |
                raft.node.flight | IO            |
                transport        | DETERMINISTIC |
                raft.quorum      | DETERMINISTIC |
                raft.node        | IO            |
                raft.storage.file | IO           |
                raft.storage.memory | IO         |
                transport.tls    | IO            |
                transport.tcp    | IO            |
                """).packages("""
                model.condition  | DETERMINISTIC | pattern
                model.job.need   | DETERMINISTIC | model.condition
                model.job.policy | DETERMINISTIC |
                model.field      | DETERMINISTIC |
                model.time       | DETERMINISTIC |
                model.acl        | DETERMINISTIC | pattern
                deadline         | DETERMINISTIC |
                model.timetable  | DETERMINISTIC |
                model.job        | DETERMINISTIC | pattern model.field model.condition model.job.need model.job.policy model.timetable
                model.config     | DETERMINISTIC | model.job
                model.node       | DETERMINISTIC | model.field model.job
                model.reason     | DETERMINISTIC |
                model.placement  | DETERMINISTIC | model.field model.job model.job.policy model.job.need model.node model.reason
                model.quota      | DETERMINISTIC | model.placement model.job model.reason
                model.retention  | DETERMINISTIC | model.placement
                model.rollout    | DETERMINISTIC | model.job model.placement model.reason
                model.refusal    | DETERMINISTIC | model.job model.placement
                model.volume     | DETERMINISTIC | model.job model.placement
                model.keyvalue   | DETERMINISTIC | model.job
                command          | DETERMINISTIC | model.*
                codec            | DETERMINISTIC | model.* command
                state.page       | DETERMINISTIC |
                capacity         | DETERMINISTIC | model.*
                state.table      | DETERMINISTIC | model.* capacity codec state.page
                state            | DETERMINISTIC | model.* codec raft.api.machine state.page state.table
                reconcile        | DETERMINISTIC | model.* state
                keyvalue         | DETERMINISTIC | model.* codec command state
                apply            | DETERMINISTIC | model.* command state
                backlog          | DETERMINISTIC | model.* apply command keyvalue state state.table
                pipeline         | DETERMINISTIC | model.* apply backlog command keyvalue reconcile state
                move             | DETERMINISTIC | model.* apply command keyvalue pipeline reconcile state
                state.proposal   | DETERMINISTIC | model.* state
                feasible         | DETERMINISTIC | pattern model.* capacity keyvalue move reconcile state state.proposal state.table
                worker           | DETERMINISTIC | model.* apply command feasible keyvalue state
                verify           | DETERMINISTIC | model.* capacity feasible keyvalue move pipeline reconcile state state.proposal
                rank.score       | DETERMINISTIC | model.* capacity state state.table
                rank.fragment    | DETERMINISTIC | model.* capacity rank.score state state.proposal state.table
                rank             | DETERMINISTIC | model.* capacity rank.fragment rank.score state state.proposal state.table
                rank.preempt     | DETERMINISTIC | model.* capacity rank rank.score state state.proposal state.table
                claim            | DETERMINISTIC | model.* keyvalue rank.preempt state state.proposal state.table
                fsm              | DETERMINISTIC | model.* apply backlog capacity claim codec command feasible keyvalue move pipeline raft.api.machine reconcile state state.table verify worker
                applier          | DETERMINISTIC | model.* command state
                archive          | IO            | codec fsm model.field model.job model.keyvalue model.placement model.retention raft.api.machine raft.storage.file runtime
                gateway          | DETERMINISTIC | model.* codec command transport
                access           | AGENT         | model.* command fsm gateway keyvalue state
                planner          | DETERMINISTIC | model.* backlog capacity claim feasible keyvalue move pipeline rank rank.preempt rank.score reconcile state state.proposal state.table
                queue            | DETERMINISTIC | model.* backlog capacity claim command feasible keyvalue move pipeline planner rank.preempt rank.score reconcile state state.table verify
                search.spi       | API           | model.job model.node model.placement
                search           | DETERMINISTIC | search.spi
                search.fleet     | DETERMINISTIC | model.* capacity claim feasible move planner rank rank.score search search.spi state state.proposal
                rebalance        | DETERMINISTIC | model.* capacity claim command feasible fsm keyvalue move pipeline planner rank reconcile search.fleet state
                offline          | DETERMINISTIC | model.* capacity claim command feasible fsm keyvalue planner rank rank.score search.fleet state
                api              | IO            | model.* feasible offline rank raft.api rebalance runtime search.fleet search.spi transport.tls
                region.spi       | API           | model.job model.rollout
                region           | DETERMINISTIC | model.* codec command deadline fsm keyvalue reconcile region.spi state
                replication      | DETERMINISTIC | model.* claim command keyvalue region state
                metrics          | AGENT         | applier
                server.planning  | IO            | applier metrics model.job raft.node.flight
                leader.broker    | DETERMINISTIC | model.* claim command feasible planner queue state
                forecast         | DETERMINISTIC | model.* claim command fsm leader.broker pipeline planner queue raft.api.machine state
                leader.job       | AGENT         | model.* claim command deadline feasible fsm keyvalue pipeline reconcile state
                leader.node      | AGENT         | model.* command fsm gateway move reconcile state state.table worker
                leader.retention | AGENT         | model.* backlog command feasible fsm gateway keyvalue leader.node metrics move pipeline raft.api raft.quorum reconcile state state.table worker
                leader           | AGENT         | model.* access applier apply claim codec command deadline feasible fsm gateway keyvalue leader.broker leader.job leader.node leader.retention metrics pipeline planner queue raft.api raft.api.machine raft.quorum rank rebalance reconcile region region.spi replication runtime server.planning state state.table transport verify worker
                multiregion      | DETERMINISTIC | model.* deadline region.spi
                remote           | IO            | model.* api runtime transport transport.tls
                server           | IO            | *
                micrometer       | IO            | api metrics
                """);
    }
}
