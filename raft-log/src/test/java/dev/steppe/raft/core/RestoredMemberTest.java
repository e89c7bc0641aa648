package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.DIRECTORY;
import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.message.RaftMessage.Sender;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member learns that its directory was put back from a copy: another member knows a later incarnation of it. */
class RestoredMemberTest {
    private static final long KNOWN_INCARNATION = 20;

    @ParameterizedTest
    @CsvSource({"NONE, RESTORED", "DOUBTFUL, RESTORED", "DAMAGED, DAMAGED"})
    void storesALaterIncarnationAndItsQuarantine(Quarantine before, Quarantine after) {
        OneCore server = new OneCore(voters(3), before, CoreSettings.NO_LEASE, 1).receives(notice(DIRECTORY));

        assertEquals(List.of(21L, 21L), List.of(server.core.incarnation(), server.output.hardIncarnation()));
        assertEquals(List.of(after, after), List.of(server.core.quarantine(), server.output.hardQuarantine()));
        assertEquals(1, server.output.hardSequence());
        assertFalse(server.core.isHardStateForced());
        assertTrue(server.forcesHardState().core.isHardStateForced());
    }

    @Test
    void ignoresTheIncarnationsOfAnotherDirectory() {
        OneCore server = new OneCore(3, 1).receives(notice(DIRECTORY + 1));

        assertEquals(OneCore.INCARNATION, server.core.incarnation());
        assertEquals(Quarantine.NONE, server.core.quarantine());
    }

    @Test
    void stopsLeadingButGoesOnFollowing() {
        OneCore leader = new OneCore(3, 0).leads().receives(notice(DIRECTORY));
        OneCore follower = new OneCore(3, 1).receives(append(2, 1, 0, 0)).receives(notice(DIRECTORY));

        assertEquals(Role.FOLLOWER, leader.core.role());
        assertEquals(2, follower.core.leaderId());
    }

    @ParameterizedTest
    @CsvSource({"3999, RESTORED", "4000, NONE"})
    void waitsUntilItsForgottenVotesHaveExpired(long waitedNs, Quarantine quarantine) {
        OneCore server = new OneCore(3, 1).receives(notice(DIRECTORY)).forcesHardState();

        server.waits(waitedNs).receives(append(2, 1, 0, 0).to(KNOWN_INCARNATION + 1, true));

        assertEquals(quarantine, server.core.quarantine());
    }

    private static BootstrapReply notice(long directoryId) {
        return new BootstrapReply(new Sender(2, 0, 7, 1), directoryId, KNOWN_INCARNATION, 1, false);
    }
}
