package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").ofOtherModules("""
            budget codec command gateway ip jobspec model.condition model.job model.job.need
            model.job.policy model.node model.placement model.refusal pattern runtime server text transport transport.tls
            """).packages("""
            client.driver      | IO |
            client.files       | IO |
            client.link        | IO |
            client.provider    | IO |
            connect            | IO |
            download           | IO | connect
            client.consul      | IO | client.provider connect
            client.template    | IO | client.provider
            client.archive     | IO | client.files
            client.fingerprint | IO | client.driver
            client.network     | IO | client.driver client.files
            client.docker      | IO | client.driver client.files
            client.process     | IO | client.driver client.files
            client.artifact    | IO | client.archive client.files connect download
            client.qemu        | IO | client.driver client.files client.process
            client.vault       | IO | client.driver client.provider connect
            client.machine     | IO | client.driver client.fingerprint
            client.disk        | IO | client.archive client.driver client.files download
            client.health      | IO | client.driver client.provider connect
            client.setup       | IO | client.artifact client.driver client.files client.network client.provider client.template
            client             | IO | client.archive client.artifact client.disk client.driver client.files client.fingerprint client.health client.machine client.network client.provider client.setup client.vault download
            client.jobcheck    | IO | client client.artifact client.consul client.disk client.driver client.health client.network client.provider client.setup client.template
            client.session     | IO | client client.disk client.driver client.link client.network client.provider client.setup download
            """);
    }
}
