package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.access.Principal;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.leader.SteppedCluster.Server;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.server.ServerFixture;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three servers whose disks fill up, or that lose each other. Every request ends, and its response is true. */
final class StalledClusterTest {
    private static final Opaque PADDING = Opaque.of("x".repeat(3_000));

    private SteppedCluster region;
    private Server leader;
    private List<Server> followers;
    private int writeCount;

    @BeforeEach
    void open() throws OperatingFault {
        region = new SteppedCluster(true);
        leader = region.settledLeader();
        region.until(() -> leader.view().level() > 0);
        followers = region.servers.stream().filter(server -> server != leader).toList();
    }

    @AfterEach
    void close() {
        region.close();
    }

    @Test
    void refusesWithTheReasonWhileAllDisksAreFullAndGoesOnWithSpace() {
        region.servers.forEach(Server::fillDisk);

        Answer response = writeUntilNotAccepted();
        while (!(response instanceof Refused)) { // The first leader hands over, and has no link to the next.
            assertInstanceOf(Busy.class, response);
            leader = region.settledLeader();
            response = writeUntilNotAccepted();
        }

        assertEquals(RefusalCode.DISK_FULL, ((Refused) response).refusal().code());
        assertInstanceOf(Accepted.class, ask(new GatewayMessage.Read(1)));
        Command register = new Command.RegisterNodes(List.of(ServerFixture.node("n1")));
        leader.leader.post(
                new LeaderMessage.Request(new Propose(7, register), Principal.node(9), leader.responses::add));
        assertEquals(new Busy(7), response());

        String refusedKey = lastKey();
        freeAllDisks();
        assertInstanceOf(Accepted.class, write());
        assertNull(leader.view().keyValue(refusedKey));
    }

    @Test
    void acceptsWritesWhileOnlyAFollowersDiskIsFull() {
        Server full = followers.get(0);
        full.fillDisk();

        for (int count = 0; count < 1_000; count++) {
            assertInstanceOf(Accepted.class, write());
        }

        assertTrue(full.node.status().disk().isFull());
    }

    @Test
    void callsAnEntryUnknownThatAFullMajorityDoesNotStoreAndRefusesLaterOnes() {
        followers.forEach(Server::fillDisk);

        Unknown unknown = assertInstanceOf(Unknown.class, writeUntilNotAccepted());
        String unknownKey = lastKey();
        Refused refused = assertInstanceOf(Refused.class, write());
        String refusedKey = lastKey();
        Answer change = ask(new GatewayMessage.ChangeMembers(1, MemberChange.ADD, 4, "server-4", 4_647));

        assertTrue(unknown.sentence().contains("disks are full"), unknown.sentence());
        assertEquals(RefusalCode.LOG_STALLED, refused.refusal().code());
        assertInstanceOf(Unknown.class, change);
        freeAllDisks();
        assertInstanceOf(Accepted.class, write());
        assertNotNull(leader.view().keyValue(unknownKey));
        assertNull(leader.view().keyValue(refusedKey));
    }

    @Test
    void endsRequestsAfterTheMajorityIsLost() {
        region.isolate(leader);

        assertInstanceOf(Unknown.class, write());
        assertFalse(leader.leads());
        assertInstanceOf(Busy.class, write());
    }

    private void freeAllDisks() {
        region.servers.forEach(server -> server.disk.limitTo(Long.MAX_VALUE));
        region.until(() -> region.servers.stream()
                .noneMatch(server -> server.node.status().disk().isFull()));
        leader = region.settledLeader();
    }

    private Answer writeUntilNotAccepted() {
        Answer response;
        do {
            assertTrue(writeCount < 2_000, "the disks take everything");
            response = write();
        } while (response instanceof Accepted);
        return response;
    }

    private Answer write() {
        writeCount++;
        return ask(new Propose(
                writeCount, new Command.WriteKeyValues(List.of(Write.put(lastKey(), PADDING, Command.ANY_INDEX)))));
    }

    private String lastKey() {
        return "padding/" + writeCount;
    }

    private Answer ask(Ask request) {
        leader.request(request);
        return response();
    }

    private Answer response() {
        region.until(() -> !leader.responses.isEmpty());
        assertEquals(1, leader.responses.size(), leader.responses::toString);
        return leader.responses.remove(0);
    }
}
