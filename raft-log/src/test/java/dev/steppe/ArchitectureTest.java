package dev.steppe;

import dev.steppe.architecture.ArchitectureContract;
import dev.steppe.architecture.PackageTable;

final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected PackageTable table() {
        return PackageTable.under("dev.steppe").packages("""
                raft.quorum         | DETERMINISTIC |
                raft.storage        | API           |
                raft.api            | API           | raft.quorum raft.storage
                raft.api.machine    | API           |
                raft.message        | DETERMINISTIC | raft.quorum
                raft.core           | DETERMINISTIC | raft.message raft.quorum
                raft.log            | DETERMINISTIC | raft.storage
                runtime             | IO            |
                raft.node.flight    | IO            | raft.api raft.core runtime
                raft.snapshot       | DETERMINISTIC | raft.api raft.api.machine raft.storage
                raft.storage.file   | IO            | raft.storage
                transport           | DETERMINISTIC |
                raft.node           | IO            | raft.api raft.api.machine raft.core raft.log raft.message raft.node.flight raft.quorum raft.snapshot raft.storage raft.storage.file runtime transport
                raft.recovery       | IO            | raft.api raft.api.machine raft.log raft.message raft.node raft.quorum raft.snapshot raft.storage raft.storage.file
                raft.storage.memory | IO            | raft.storage
                transport.memory    | IO            | runtime transport
                transport.tls       | IO            | transport
                transport.tcp       | IO            | runtime transport transport.tls
                """);
    }
}
