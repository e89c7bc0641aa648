package dev.steppe.server;

import dev.steppe.api.Cluster;
import dev.steppe.api.ClusterMember;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tcp.PortReservations;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Engines of one cluster on loopback, in this process; each with its own directory, ports and threads. */
final class ClusterFixture implements AutoCloseable {
    final List<Member> members = new ArrayList<>();
    final Map<Integer, Engine> engines = new TreeMap<>();
    private final Path directory;
    private final UnaryOperator<EngineConfig> options;

    ClusterFixture(Path directory, UnaryOperator<EngineConfig> options) {
        this.directory = directory;
        this.options = options;
    }

    /** {@code count} engines that start a cluster together. */
    static ClusterFixture of(int count, Path directory) throws OperatingFault {
        ClusterFixture cluster = new ClusterFixture(directory, config -> config);
        for (int id = 1; id <= count; id++) {
            cluster.members.add(cluster.newMember(id));
        }
        for (int id = 1; id <= count; id++) {
            cluster.open(Cluster.member(id, cluster.members));
        }
        return cluster;
    }

    /** A member with two free ports in a row. */
    Member newMember(int id) throws OperatingFault {
        return new Member(id, "127.0.0.1", PortReservations.reserve(2));
    }

    EngineConfig config(int id) {
        return options.apply(EngineConfig.builder()
                .directory(directory.resolve("member-" + id))
                .build());
    }

    Engine open(Cluster cluster) throws OperatingFault {
        Engine engine = Engine.open(
                config(cluster.memberId()).toBuilder().cluster(cluster).build());
        engines.put(cluster.memberId(), engine);
        return engine;
    }

    Engine engine(int id) {
        return engines.get(id);
    }

    void close(int id) {
        engines.remove(id).close();
    }

    /** The id of the leader, as one of the engines sees it. */
    int leaderId() {
        return engines.values().iterator().next().members().join().stream()
                .filter(ClusterMember::isLeader)
                .findFirst()
                .orElseThrow()
                .id();
    }

    @Override
    public void close() {
        engines.values().forEach(Engine::close);
    }
}
