package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.api.Cluster;
import dev.steppe.api.ClusterMember;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One member with a highest level holds its whole region back. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class HeldLevelTest {
    private static final int NEWEST = ApplyRule.NEWEST_LEVEL;

    @TempDir
    private Path directory;

    private int levelOfSecond = 2;

    @Test
    void risesOnlyWhenTheHoldIsReleased() throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, this::configured)) {
            for (int id = 1; id <= 3; id++) {
                cluster.members.add(cluster.newMember(id));
            }
            for (int id = 1; id <= 3; id++) {
                cluster.open(Cluster.member(id, cluster.members));
            }
            Engine first = cluster.engine(1);
            Eventually.equal(List.of(NEWEST, 2, NEWEST), () -> ofMembers(first, ClusterMember::level));
            Eventually.equal(List.of(2, 2, 2), () -> ofMembers(first, ClusterMember::regionLevel));
            assertEquals(2, gauge(cluster.engine(2), "steppe_server_level"));
            assertEquals(NEWEST, gauge(cluster.engine(2), "steppe_build_level"));

            cluster.close(2);
            String build = OwnBuild.name();
            Eventually.equal(List.of(build, "", build), () -> ofMembers(first, ClusterMember::build));
            Eventually.equal(
                    true, () -> first.register(ServerFixture.node("n1")).join() instanceof EngineAnswer.Accepted);
            assertEquals(2, gauge(first, "steppe_region_level"));

            levelOfSecond = NEWEST;
            cluster.open(Cluster.member(2, cluster.members));
            for (Engine engine : cluster.engines.values()) {
                Eventually.equal(NEWEST, () -> gauge(engine, "steppe_region_level"));
                Eventually.equal(true, () -> gauge(engine, "steppe_raft_snapshot_index") > 0);
            }
        }
    }

    @Test
    void refusesALevelThatThisBuildLacks() {
        EngineConfig config = EngineConfig.builder().directory(directory).build();
        assertThrows(
                IllegalArgumentException.class,
                () -> config.toBuilder().maxLevel(NEWEST + 1).build());
        assertThrows(
                IllegalArgumentException.class,
                () -> config.toBuilder().maxLevel(-1).build());
    }

    private EngineConfig configured(EngineConfig config) {
        return config.directory().endsWith("member-2")
                ? config.toBuilder().maxLevel(levelOfSecond).build()
                : config;
    }

    private static <T> List<T> ofMembers(Engine engine, Function<ClusterMember, T> value) {
        return engine.members().exceptionally(noLeader -> List.of()).join().stream()
                .map(value)
                .toList();
    }

    private static int gauge(Engine engine, String name) {
        return (int) engine.metrics().stream()
                .filter(gauge -> gauge.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }
}
