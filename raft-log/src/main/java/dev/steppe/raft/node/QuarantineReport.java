package dev.steppe.raft.node;

import dev.steppe.raft.core.Quarantine;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.node.flight.MemberEvents;
import java.lang.System.Logger.Level;

/**
 * Reports why this member neither votes nor counts, and when it does again: in the status, as an event, and, where
 * something that it had acknowledged is missing, in the log file of the process. Owned by the consensus agent.
 */
final class QuarantineReport {
    private final int memberId;
    private final String place;
    private final MemberEvents events;
    private Quarantine reported = Quarantine.NONE;

    /**
     * Creates the report for a member whose directory is found at {@code place}; if that is empty, nothing is logged.
     */
    QuarantineReport(int memberId, String place, MemberEvents notes) {
        this.memberId = memberId;
        this.place = place;
        this.events = notes;
    }

    /** Reports the state in which the member starts; {@code damage} is what was found in its directory, or empty. */
    void started(RaftCore core, String damage) {
        reported = core.quarantine();
        if (reported != Quarantine.NONE) {
            events.quarantine(reported.name(), damage.isEmpty() ? message(core) : damage);
            warn(core, damage.isEmpty() ? "" : " (" + damage + ")");
        }
    }

    /** Reports changes; true if there were any. */
    boolean poll(RaftCore core) {
        Quarantine now = core.isQuarantined() && core.quarantine() == Quarantine.NONE ? reported : core.quarantine();
        if (now == reported) {
            return false;
        }
        boolean wasMissed = isMissed(reported);
        reported = now;
        events.quarantine(now.name(), message(core));
        if (now != Quarantine.NONE) {
            warn(core, "");
        } else if (wasMissed) {
            log(Level.INFO, "it was refilled by its leader, and votes and counts again");
        }
        return true;
    }

    /** Why the member neither votes nor counts, and what to do; empty if it does. */
    static String message(RaftCore core) {
        if (!core.isQuarantined()) {
            return "";
        }
        return switch (core.quarantine()) {
            case NONE -> "it was refilled, and counts as soon as its disk has stored that";
            case DOUBTFUL ->
                "bytes after its last entry are of unknown origin, as after a power loss: it counts once a leader has"
                        + " compared its log, or if nobody leads";
            case DAMAGED ->
                "its directory was damaged: it neither votes nor counts until a leader has refilled it. That needs a"
                        + " majority without it";
            case RESTORED ->
                "its directory is an older copy, so votes and entries are missing that it had acknowledged: it neither"
                        + " votes nor counts until a leader has refilled it. That needs a majority without it";
            case BLANK ->
                "its directory is new: it counts once all first members of the group have met, or a leader has filled"
                        + " it";
        };
    }

    private void warn(RaftCore core, String detail) {
        if (isMissed(reported)) {
            log(Level.WARNING, message(core) + detail);
        }
    }

    private void log(Level level, String message) {
        if (!place.isEmpty()) {
            System.getLogger("dev.steppe").log(level, "member " + memberId + " in " + place + ": " + message);
        }
    }

    private static boolean isMissed(Quarantine quarantine) {
        return quarantine == Quarantine.DAMAGED || quarantine == Quarantine.RESTORED;
    }
}
