package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.Read;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.region.RegionMessage;
import dev.steppe.replication.Authority;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReplicationTasksTest {
    private static final RegionMessage.RequestId ID = new RegionMessage.RequestId(1, 1);
    private static final RegionMessage PULL = new RegionMessage.Pull(ID, 0, "", 77, List.of());
    private static final Ask WRITE = new Propose(7, new Command.PutNodePool(NodePool.of("gpu")));

    private final ManualLog log = new ManualLog();
    private final RecordedRegions links = new RecordedRegions();
    private final ReplicationTasks tasks = new ReplicationTasks(log, log.proposals, log.inbox);

    @Test
    void knowsOnlyItsOwnStateWithoutLinks() {
        tasks.lead(1);
        tasks.onMessage(PULL, RecordedRegions.PEER);

        assertEquals(0, tasks.doWork(log.view()));
        assertFalse(tasks.isFollowing());
        assertNull(tasks.check(WRITE, log.view()));
        assertFalse(tasks.hasAclsIn(log.view()));
        log.enforce();
        assertTrue(tasks.hasAclsIn(log.view()));
    }

    @ParameterizedTest
    @CsvSource({"local, false", "other, true"})
    void leavesReplicatedRowsToTheAuthoritativeRegion(String source, boolean isFollowing) {
        lead(source);

        assertEquals(isFollowing, tasks.isFollowing());
        assertEquals(isFollowing, tasks.hasAclsIn(log.view()));
        assertEquals(isFollowing, tasks.check(WRITE, log.view()) != null);
        assertNull(tasks.check(new Read(7), log.view()));
    }

    @Test
    void saysWhyItServesNoPull() {
        lead("local");
        tasks.doWork(new ManualLog(1).view());
        tasks.onMessage(PULL, RecordedRegions.PEER);
        tasks.onMessage(PULL, new PeerIdentity(3, "stranger", PeerRole.SERVER, 1, 0));
        lead("");
        tasks.doWork(log.view());
        tasks.onMessage(PULL, RecordedRegions.PEER);
        tasks.follow(3);
        tasks.onMessage(PULL, RecordedRegions.PEER);

        assertEquals(
                List.of(
                        refusal("region local has not completed its upgrade"),
                        refusal("the leader of region local does not take its region for authoritative: set the same"
                                + " authoritative_region on all servers"),
                        new RegionMessage.NotLeader(ID, 3)),
                links.sent);
    }

    @Test
    void servesAPullAfterALinearizableRead() {
        pullFromHere();
        workAndCommit();
        assertEquals(List.of(), links.sent);

        log.reads.remove().onReadable(1);
        log.deliver();
        workAndCommit();

        assertEquals(
                "",
                assertInstanceOf(RegionMessage.Pulled.class, links.sent.get(0)).refusal());
    }

    @Test
    void writesAgainALittleAfterALoss() {
        pullFromHere();
        assertEquals(1, tasks.doWork(log.view()));
        log.decline();
        assertEquals(0, tasks.doWork(log.view()));

        log.nowMs += 100;

        assertEquals(1, tasks.doWork(log.view()));
    }

    @Test
    void pullsOnceFromTheAuthoritativeRegionInEachTerm() {
        lead("other");
        workAndCommit();
        tasks.lead(2);
        workAndCommit();

        assertEquals(
                List.of(1L, 2L),
                links.sent.stream()
                        .map(message -> ((RegionMessage.Pull) message).id().term())
                        .toList());
    }

    @Test
    void runsOnTheLeaderAgent() {
        ManualServer server = new ManualServer(log);
        server.wiring.replicate("other", links, () -> 9);
        server.lead();
        assertEquals(1, ((RegionMessage.Pull) links.sent.remove(0)).id().term());
        assertEquals(
                RefusalCode.REGION_NOT_AUTHORITATIVE,
                ((Refused) server.ask(WRITE)).refusal().code());

        server.follow(3).receive(PULL);

        assertEquals(List.of(new RegionMessage.NotLeader(ID, 3)), links.sent);
    }

    private void pullFromHere() {
        lead("local");
        tasks.doWork(log.view());
        tasks.onMessage(PULL, RecordedRegions.PEER);
    }

    private void workAndCommit() {
        for (int i = 0; i < 5; i++) {
            tasks.doWork(log.view());
            log.commit();
        }
    }

    private void lead(String source) {
        tasks.connect(new ReplicationTasks.Wiring(
                new Authority("local", source), RecordedRegions.directory(), links, () -> 9));
        tasks.lead(1);
    }

    private static RegionMessage refusal(String reason) {
        return new RegionMessage.Pulled(ID, reason, "", false, List.of());
    }
}
