package dev.steppe.agent.process;

import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.HostAddress;
import dev.steppe.agent.process.PeerClusters.Peer;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.IdentityFile;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.recovery.ForceNewCluster;
import dev.steppe.raft.recovery.ForceNewClusterVerdict;
import dev.steppe.raft.recovery.NewGroup;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import dev.steppe.raft.storage.file.ReadOnlyDirectory;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tls.TlsCredentials;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes the stopped server of an agent the only server of its region, with the log of a backup or of a surviving
 * server. The source is only read, and a log that the server had is kept under another name. Used once, by one thread.
 */
public final class RegionRestore {
    private static final long SURVEY_MS = 5_000;

    private final AgentConfig config;
    private final AgentConfig.Server own;
    private final ServerWorld world;
    private final RegionClusterIds ids;
    private final Path target;

    /**
     * What to restore.
     *
     * @param source a backup, the log of a stopped server or embedded engine, or a data directory with such a log
     * @param keys the keys of the variables; null for those in {@code source}, if it is a data directory with keys
     * @param isAnyRegion whether the log may be of another region, or of an unknown one
     * @param operator name for the record
     */
    public record Request(Path source, @Nullable Path keys, boolean isAnyRegion, String operator) {}

    /**
     * A finished restore.
     *
     * @param lastIndex last entry of the old log
     * @param former where the server's earlier log is now; null if it had none
     * @param keys where the server looks for the keys of the variables; the file may be missing
     */
    public record Result(
            long clusterId, long lastIndex, @Nullable Path former, Path keys) {}

    /** A restore of the server of {@code config}; refuses a configuration without one. */
    public RegionRestore(AgentConfig config, ServerWorld world) throws OperatingFault {
        AgentConfig.Server server = config.server();
        if (server == null) {
            throw new OperatingFault("this configuration has no server to restore: set server.enabled = true");
        }
        this.config = config;
        this.world = world;
        own = server;
        ids = new RegionClusterIds(config.region());
        target = config.directory().resolve(ServerDirectory.NAME);
    }

    /** Copies and verifies the whole log. After a fault the server's log is as it was. */
    public Result run(Request request) throws OperatingFault, IOException {
        ServerDirectory source = ServerDirectory.in(request.source());
        long generation = ids.generation(identityOf(source, request).clusterId());
        LogIdentity present = new ServerDirectory(target).identity();
        generation = Math.max(generation, present == null ? 0 : ids.generation(present.clusterId()));
        long nowMs = world.wallClock().time();
        HostAddress address = Objects.requireNonNull(own.members().get(own.id()));
        NewGroup group = new NewGroup(
                ids.restored(generation, nowMs), address.host(), address.port(), request.operator(), nowMs, own.id());
        Path unfinished = config.directory().resolve(ServerDirectory.UNFINISHED_NAME);
        boolean hasLog = Files.exists(target);
        if (hasLog) {
            ReadOnlyDirectory.open(target).close(); // Refuses the directory of a running server.
        }
        try (ReadOnlyDirectory from = ReadOnlyDirectory.open(source.path())) {
            checkOthersStopped();
            Path keys = installKeys(request);
            long lastIndex = copy(from, unfinished, group);
            Path former = hasLog ? Files.move(target, unusedName()) : null;
            Files.move(unfinished, target);
            try (FileChannel names = FileChannel.open(config.directory(), StandardOpenOption.READ)) {
                names.force(true);
            }
            return new Result(group.clusterId(), lastIndex, former, keys);
        }
    }

    private LogIdentity identityOf(ServerDirectory source, Request request) throws OperatingFault {
        if (Files.isRegularFile(request.source())) {
            throw new OperatingFault(request.source() + " is a file: name the directory of a backup, or restore a"
                    + " snapshot into a running region with steppe operator snapshot restore");
        }
        LogIdentity identity = source.identity();
        if (identity == null) {
            throw new OperatingFault(request.source() + " has no readable file " + IdentityFile.FILE_NAME
                    + ": name a finished backup, or the directory of a server");
        }
        if (!request.isAnyRegion() && !source.isOf(ids, identity.clusterId())) {
            throw new OperatingFault(source.path() + " has the log of another region than " + config.region()
                    + " (cluster 0x" + Long.toHexString(identity.clusterId())
                    + "): name a backup of this region, or confirm with --any-region");
        }
        return identity;
    }

    /** A restore ends the old servers that it meets, so it must not replace a region that is alive. */
    private void checkOthersStopped() throws OperatingFault {
        TlsCredentials credentials = config.tls() == null ? null : TlsCredentials.open(config.tls(), world.wallClock());
        try (TcpLoops loops =
                        new TcpLoops("restore", world.clock(), world.entropy().get(), world.haltSwitch());
                PeerClusters peers = new PeerClusters(config.region(), own.id(), loops, credentials)) {
            List<Peer> running = peers.survey(own, SURVEY_MS);
            if (!running.isEmpty()) {
                throw new OperatingFault("a server of region " + config.region() + " runs at "
                        + running.get(0).address() + ": stop all its servers before you restore one");
            }
        }
    }

    private Path installKeys(Request request) throws OperatingFault, IOException {
        Path file = own.variablesKeyFile() == null
                ? config.directory().resolve(VariableKeys.FILE_NAME)
                : own.variablesKeyFile();
        Path beside = request.source().resolve(VariableKeys.FILE_NAME);
        Path from = request.keys() == null && Files.exists(beside) ? beside : request.keys();
        if (from != null) {
            VariableKeys.addAll(from, file);
        }
        return file;
    }

    /** Returns the last index of the old log. */
    private long copy(ReadOnlyDirectory from, Path unfinished, NewGroup group) throws OperatingFault {
        if (!(FileDirectory.hold(unfinished) instanceof DirectoryVerdict.Held held)) {
            throw new OperatingFault("another restore writes " + unfinished + ": wait for its end");
        }
        try (StorageDirectory to = held.directory()) {
            for (String name : to.names()) { // The remains of an interrupted restore.
                to.delete(name);
            }
            ForceNewClusterVerdict verdict =
                    ForceNewCluster.rescue(from, to, group, world.entropy().get());
            if (verdict instanceof ForceNewClusterVerdict.Rescued rescued) {
                return rescued.lastIndex();
            }
            throw new OperatingFault(((ForceNewClusterVerdict.Refused) verdict).sentence());
        }
    }

    private Path unusedName() {
        for (int number = 1; true; number++) {
            Path path = target.resolveSibling(ServerDirectory.NAME + ".before-restore-" + number);
            if (!Files.exists(path)) {
                return path;
            }
        }
    }
}
