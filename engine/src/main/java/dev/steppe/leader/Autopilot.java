package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.keyvalue.AutopilotConfig;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.state.StateView;
import java.util.List;

/**
 * Removes servers that are gone from the group, if operators have enabled that, and the HTTP addresses of former
 * members from the state. Owned by the leader agent; only used while this server leads. Time is log time.
 */
final class Autopilot {
    private static final long PERIOD_MS = 10_000;
    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final GroupRequests group;
    private final Proposals proposals;
    private final DeadServers dead = new DeadServers();
    private boolean isRemoving;
    private long nextCheckMs;

    Autopilot(GroupRequests group, Proposals proposals) {
        this.group = group;
        this.proposals = proposals;
    }

    /** This server leads from {@code nowMs} on. */
    void lead(long nowMs) {
        dead.reset();
        nextCheckMs = nowMs + PERIOD_MS;
    }

    int doWork(StateView view, long nowMs) {
        if (nowMs < nextCheckMs) {
            return 0;
        }
        nextCheckMs = nowMs + PERIOD_MS;
        List<MemberState> members = group.members(0).members();
        dropFormerAddresses(view, members);
        AutopilotConfig config = configOf(view);
        if (!config.removesDead()) {
            dead.reset();
            return 1;
        }
        MemberState gone = dead.gone(members, config.votersMinCount(), nowMs);
        // One at a time: the number of voters is known only after the change.
        if (gone != null && !isRemoving) {
            isRemoving = true;
            group.change(
                    new ChangeMembers(0, MemberChange.REMOVE, gone.memberId()), response -> removed(gone, response));
        }
        return 1;
    }

    /** Rules that cannot be read remove nobody. */
    private static AutopilotConfig configOf(StateView view) {
        try {
            return AutopilotConfig.of(view);
        } catch (UnreadableRow unreadable) {
            return AutopilotConfig.DEFAULT;
        }
    }

    private void dropFormerAddresses(StateView view, List<MemberState> members) {
        List<Write> deletions = Tables.SERVER_ADDRESSES.keys(view).stream()
                .filter(id -> members.stream().noneMatch(member -> member.memberId() == id))
                .map(id -> Tables.SERVER_ADDRESSES.delete(id, Command.ANY_INDEX))
                .toList();
        if (!deletions.isEmpty()) {
            proposals.propose(new Command.WriteKeyValues(deletions), Proposals.UNANSWERED);
        }
    }

    private void removed(MemberState gone, Answer response) {
        isRemoving = false;
        String server = "server " + gone.memberId() + " at " + gone.address();
        if (response instanceof GatewayMessage.Accepted) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    server + " was silent for " + DeadServers.GONE_MS / 60_000
                            + " minutes and is no member of the region any more");
        } else if (response instanceof GatewayMessage.Refused refused) {
            LOG.log(System.Logger.Level.WARNING, server + " is gone and could not be removed: " + refused.sentence());
        }
    }
}
