package builds;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.api.*;
import dev.steppe.raft.api.Member;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterTest {
    @Test
    void opensItsPortsWithTheLibrariesOfThisProject(@TempDir Path directory) throws Exception {
        Cluster cluster = Cluster.member(1, List.of(new Member(1, "localhost", Integer.getInteger("port", 4747))));
        try (Engine engine = Engine.open(EngineConfig.builder().directory(directory).cluster(cluster).build())) {
            assertInstanceOf(EngineAnswer.Accepted.class, engine.putLimit("licences", 1).join());
        }
    }
}
