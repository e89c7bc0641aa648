package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.recovery.EntrySkip;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A command at which every state machine throws, and an operator who has the members skip it. */
class SkippedCommandTest {
    private static final long POISON = 11;
    private static final Pattern ADVICE = Pattern.compile("steppe log skip --index ([0-9]+) --term ([0-9]+) DIR");

    private final InvokedGroup group = new InvokedGroup(3, 91);

    /** Runs for {@code roundCount} milliseconds, even if members halt. */
    private void drive(int roundCount) {
        for (int round = 0; round < roundCount; round++) {
            group.servers.stream().filter(server -> server.node != null).forEach(server -> server.node.doWork());
            group.network.deliverAll(10_000);
            group.clock.advanceNs(1_000_000);
        }
    }

    private void propose(int count) {
        for (int i = 0; i < count; i++) {
            assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(group.leader().node, 100));
        }
    }

    /** Ten commands are applied, and the eleventh stops every member; returns its entry. */
    private SkippedEntry stopEveryone() {
        group.leader();
        group.servers.forEach(server -> {
            server.build = machine -> machine.poison = POISON;
            server.machine.poison = POISON;
        });
        propose(11);
        drive(10_000);
        group.servers.forEach(server -> assertTrue(isStopped(server), "member " + server.id));
        return advised(group.server(1));
    }

    private static boolean isStopped(Server server) {
        return !server.halts.halts().isEmpty();
    }

    private static SkippedEntry advised(Server server) {
        String message = server.halts.halts().get(0).sentence();
        Matcher advice = ADVICE.matcher(message);
        assertTrue(advice.find(), message);
        return new SkippedEntry(Long.parseLong(advice.group(1)), Long.parseLong(advice.group(2)));
    }

    private void restart(Server server) {
        server.crash(PowerLossModel.KEEP_ALL);
        server.start();
    }

    private static void skip(Server server, SkippedEntry entry) {
        server.crash(PowerLossModel.KEEP_ALL);
        assertNull(skipOn(server, entry));
    }

    private static String skipOn(Server server, SkippedEntry entry) {
        try (StorageDirectory directory = server.disk.hold()) {
            return EntrySkip.skip(directory, entry);
        } catch (OperatingFault fault) {
            throw new AssertionError(fault);
        }
    }

    @Test
    void letsTheGroupContinueOnceEveryMemberSkipsIt() {
        SkippedEntry entry = stopEveryone();
        group.servers.forEach(this::restart);
        drive(10_000);
        group.servers.forEach(server -> assertEquals(entry, advised(server), "at every start"));
        group.servers.forEach(server -> skip(server, entry));
        group.servers.forEach(Server::start);
        propose(1);
        group.agree();
        assertEquals(11, group.leader().machine.commands.size());
        assertFalse(group.leader().machine.commands.contains(POISON));
        // From now on a snapshot covers the entry, and records that it was skipped.
        group.servers.forEach(server -> server.node.snapshotNow());
        group.until(
                () -> group.servers.stream()
                        .allMatch(server -> server.node.status().group().snapshotIndex() > entry.index()),
                "no snapshots");
        group.servers.forEach(this::restart);
        group.agree();
    }

    /** Nothing is written any more, so that no mark is reached at which states would be compared anyway. */
    @Test
    void stopsAMemberThatHasAppliedItThoughTheGroupIsIdle() {
        SkippedEntry entry = stopEveryone();
        group.servers.forEach(server -> skip(server, entry));
        Server other = group.server(2);
        other.disk.dropFile("skips");
        other.build = machine -> {};
        group.servers.forEach(Server::start);
        drive(20_000);
        assertEquals(
                List.of(false, true, false),
                group.servers.stream().map(SkippedCommandTest::isStopped).toList());
        assertTrue(other.halts.halts().get(0).sentence().contains("but a majority has"));
    }

    @Test
    void stopsAMemberThatSkippedWhatTheOthersApplied() {
        SkippedEntry entry = stopEveryone();
        group.servers.forEach(server -> server.crash(PowerLossModel.KEEP_ALL));
        group.servers.forEach(server -> server.build = machine -> {});
        Server hasty = group.server(3);
        assertNull(skipOn(hasty, entry));
        group.servers.forEach(Server::start);
        drive(20_000);
        assertEquals(
                List.of(false, false, true),
                group.servers.stream().map(SkippedCommandTest::isStopped).toList());
    }

    @Test
    void skipsOnlyTheNamedEntry() {
        SkippedEntry entry = stopEveryone();
        Server server = group.server(1);
        server.crash(PowerLossModel.KEEP_ALL);
        assertRefused(server, new SkippedEntry(entry.index(), entry.term() + 1), "is of term " + entry.term());
        assertRefused(server, new SkippedEntry(1, entry.term()), "is no command");
        assertRefused(server, new SkippedEntry(999, entry.term()), "has no entry 999");
        assertFalse(server.disk.names().contains("skips"));
        assertNull(skipOn(server, entry));
        byte[] before = server.disk.content("skips");
        assertNull(skipOn(server, entry), "asked twice");
        assertEquals(before.length, server.disk.lengthBytes("skips"));
    }

    private static void assertRefused(Server server, SkippedEntry entry, String part) {
        String refusal = skipOn(server, entry);
        assertNotNull(refusal);
        assertTrue(refusal.contains(part), refusal);
    }
}
