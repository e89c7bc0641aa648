package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.Member;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.transport.tls.CertificateMint;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Embedded engines whose log and requests travel over TLS. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class EnginesOverTlsTest {
    @TempDir
    private Path directory;

    @Test
    void eachMemberTakesRequests() throws Exception {
        CertificateMint.Minted authority = CertificateMint.authority("steppe");
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            members.add(new Member(id, PortReservations.HOST, PortReservations.reserve(2)));
        }
        List<Engine> engines = new ArrayList<>();
        try {
            for (Member member : members) {
                String name = "sched://test/local/server/" + member.id();
                TlsConfig.Pem files = CertificateMint.write(
                        directory.resolve("tls-" + member.id()),
                        CertificateMint.issue(
                                authority, CertificateMint.request().uris(name)),
                        authority);
                Cluster cluster =
                        Cluster.member(member.id(), members).tls(TlsCredentials.open(files, SystemClocks.epoch()));
                engines.add(Engine.open(EngineConfig.builder()
                        .directory(directory.resolve("server-" + member.id()))
                        .cluster(cluster)
                        .build()));
            }
            for (Engine engine : engines) {
                Node node = Node.of(
                        "n" + engines.indexOf(engine), "dc1", Resources.cores(4).memoryGib(8));
                assertInstanceOf(
                        EngineAnswer.Accepted.class, engine.register(node).join());
            }
            assertEquals(
                    3,
                    engines.get(2).members().join().stream()
                            .filter(member -> member.isVoter())
                            .count());
        } finally {
            engines.forEach(Engine::close);
        }
    }
}
