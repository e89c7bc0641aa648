package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").ofOtherModules("""
            access api archive budget client client.disk client.jobcheck client.machine client.setup client.archive client.artifact client.consul client.driver client.fingerprint client.health client.link client.provider
            client.network client.session client.vault command connect download feasible fsm gateway hcl ip jobfile jobspec keyvalue metrics model.config
            model.acl model.job model.job.need model.job.policy model.keyvalue model.node model.placement model.quota
            model.reason model.refusal model.retention model.rollout model.time model.timetable model.volume pattern planner queue raft.api
            raft.log raft.node raft.quorum raft.recovery raft.storage raft.storage.file rebalance reconcile region
            replication runtime server state state.page text transport transport.tcp transport.tls
            claim move pipeline remote
            """).packages("""
            agent.object     | IO |
            agent.api        | IO | agent.object
            agent.catalog    | IO | agent.object
            agent.health     | IO |
            agent.log        | IO |
            agent.snapshot   | IO |
            agent.tls        | IO | agent.health
            agent.variable   | IO |
            agent.config     | IO | agent.log agent.tls
            agent.http       | IO | agent.log agent.tls
            agent.filter     | IO | agent.http agent.object
            agent.event      | IO | agent.api agent.catalog agent.http agent.object
            agent.state      | IO | agent.api agent.catalog agent.event agent.http agent.object agent.variable
            agent.identity   | IO | agent.config agent.http agent.state agent.variable
            agent.rekey      | IO | agent.health agent.http agent.identity agent.object agent.state agent.variable
            agent.routing    | IO | agent.api agent.filter agent.http agent.object agent.state
            agent.audit      | IO | agent.config agent.http agent.log agent.routing agent.state
            agent.metrics    | IO | agent.api agent.http agent.object agent.state
            agent.ui         | IO | agent.config agent.http
            agent.routes.acl | IO | agent.config agent.health agent.http agent.object agent.routing agent.state
            agent.routes.job | IO | agent.api agent.http agent.log agent.object agent.routing agent.state agent.variable
            agent.routes     | IO | agent.api agent.audit agent.catalog agent.config agent.event agent.filter agent.health agent.http agent.identity agent.log agent.metrics agent.object agent.rekey agent.routes.acl agent.routes.job agent.routing agent.snapshot agent.state agent.tls agent.variable
            agent.serving    | IO | agent.audit agent.config agent.health agent.http agent.identity agent.metrics agent.object agent.rekey agent.routes agent.routes.job agent.routing agent.state agent.tls agent.ui
            agent.process    | IO | agent.audit agent.config agent.event agent.health agent.log agent.metrics agent.object agent.routes agent.serving agent.snapshot agent.state agent.tls agent.variable
            """);
    }
}
