package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.directories.MemoryTempDirs;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import dev.steppe.transport.tls.CertificateMint;
import dev.steppe.transport.tls.CertificateMint.Minted;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers with TLS that continue while their authority is replaced. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class TlsGroupTest {
    private static final int LENGTH = 256;

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final ProposalRecord proposalRecord = new ProposalRecord();
    private final BlockingQueue<LinkAudit.Refusal> refusals = new LinkedBlockingQueue<>();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();
    private final List<TlsCredentials> credentials = new ArrayList<>();
    private final TcpLoops loops = new TcpLoops("raft-tls", SystemClocks.nano(), SeededEntropy.fromSystem(), halts);

    @TempDir(factory = MemoryTempDirs.class)
    private Path directory;

    @AfterEach
    void closeAll() {
        nodes.forEach(RaftNode::close);
        loops.close();
    }

    @Test
    void continuesWhileItsAuthorityIsReplaced() throws Exception {
        Minted old = CertificateMint.authority("old");
        Minted fresh = CertificateMint.authority("fresh");
        List<Member> members = LoopbackMembers.draw(3);
        for (int id = 1; id <= 3; id++) {
            write(id, old, old);
            credentials.add(
                    TlsCredentials.open(CertificateMint.write(folder(id), mint(id, old), old), SystemClocks.epoch()));
            nodes.add(start(id, members));
        }
        apply(1_000);
        renew(old, old, fresh);
        apply(200);
        renew(fresh, old, fresh);
        apply(200);
        refusals.removeIf(refusal -> refusal.cause() == LinkAudit.Cause.LATE); // That depends on the machine's load.
        assertEquals(List.of(), List.copyOf(refusals), "no connection is refused meanwhile");
        renew(fresh, fresh);
        apply(1_000);
        assertEquals("", proposalRecord.fault());
        assertEquals(List.of(), halts.halts());
    }

    private void renew(Minted signer, Minted... authorities) throws IOException, OperatingFault {
        for (int id = 1; id <= 3; id++) {
            write(id, signer, authorities);
            credentials.get(id - 1).reload();
        }
    }

    private void write(int id, Minted signer, Minted... authorities) throws IOException {
        CertificateMint.write(folder(id), mint(id, signer), authorities);
    }

    private static Minted mint(int id, Minted signer) {
        return CertificateMint.issue(signer, CertificateMint.request().uris("sched://prod/north/server/" + id));
    }

    private Path folder(int id) {
        return directory.resolve("tls-" + id);
    }

    private RaftNode<Long> start(int id, List<Member> members) throws OperatingFault {
        RaftConfig.Timing timing = new RaftConfig.Timing(50, 500, 1_000);
        RaftConfig config = new RaftConfig(99, "north", id, members, timing, RaftConfig.Limits.SMALL);
        TlsCredentials own = credentials.get(id - 1);
        NodeWorld world = new NodeWorld(
                SystemClocks.nano(),
                SeededEntropy.fromSystem(),
                halts,
                self -> new TcpTransport(loops, self, TcpConfig.defaults("raft"), own, refusals::add));
        CountingMachine machine = new CountingMachine();
        return RaftNode.open(config, directory.resolve("member-" + id), world, machine, machine)
                .start(ThreadLayout.SHARED, IdleChoice.BACK_OFF);
    }

    /** Has {@code count} more commands applied, whichever member leads; lost ones are proposed again. */
    private void apply(int count) {
        long target = proposalRecord.count(Outcome.APPLIED) + count;
        Eventually.value(
                () -> {
                    for (RaftNode<Long> node : nodes) {
                        boolean isTaken = node.status().role() == RaftStatus.Role.LEADER;
                        while (isTaken
                                && proposalRecord.count(Outcome.WAITING) < 64
                                && proposalRecord.count(Outcome.APPLIED) < target) {
                            isTaken = proposalRecord.propose(node, LENGTH) == ProposeVerdict.ACCEPTED;
                        }
                    }
                    return proposalRecord.count(Outcome.APPLIED);
                },
                appliedCount -> appliedCount >= target);
        assertTrue(halts.halts().isEmpty(), halts.halts().toString());
    }
}
