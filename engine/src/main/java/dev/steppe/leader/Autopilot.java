package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.keyvalue.AutopilotConfig;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.function.Consumer;

/**
 * Removes servers that are gone from the group, if operators have enabled that, and the rows of former members from the
 * state. A non-voting server stays however long it is silent, since its site may be cut off. Owned by the leader agent;
 * only used while this server leads. Time is log time.
 */
final class Autopilot {
    private static final long PERIOD_MS = 10_000;

    /** A check that is overdue by more than this means that the leader was paused. */
    private static final long PAUSE_MAX_MS = 60_000;

    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final GroupRequests group;
    private final Proposals proposals;
    private final DeadServers dead = new DeadServers();
    private boolean isRemoving;
    /** Non-voting servers that may have their row, but are no members yet. */
    private int joiningCount;

    private long nextCheckMs;

    Autopilot(GroupRequests group, Proposals proposals) {
        this.group = group;
        this.proposals = proposals;
    }

    /** This server leads from {@code nowMs} on. */
    void lead(long nowMs) {
        dead.listenFrom(nowMs);
        nextCheckMs = nowMs + PERIOD_MS;
    }

    int doWork(StateView view, long nowMs) {
        if (nowMs < nextCheckMs) {
            return 0;
        } else if (nowMs - nextCheckMs > PAUSE_MAX_MS) {
            dead.listenFrom(nowMs);
        }
        nextCheckMs = nowMs + PERIOD_MS;
        List<MemberState> members = group.members(0).members();
        dropFormerRows(Tables.ARCHIVING_SERVERS, view, members);
        dropFormerRows(Tables.SERVER_ADDRESSES, view, members);
        dropFormerRows(Tables.STATE_BUDGETS, view, members);
        if (joiningCount == 0) {
            dropFormerRows(Tables.NON_VOTERS, view, members);
        }
        AutopilotConfig config = configOf(view);
        if (!config.removesDead()) {
            dead.reset();
            return 1;
        }
        List<MemberState> removable = members.stream()
                .filter(member -> member.isVoter() || Tables.NON_VOTERS.stored(view, member.memberId()) == null)
                .toList();
        MemberState gone = dead.gone(removable, config.votersMinCount(), nowMs);
        // One at a time: the number of voters is known only after the change.
        if (gone != null && !isRemoving) {
            isRemoving = true;
            group.change(
                    new ChangeMembers(0, MemberChange.REMOVE, gone.memberId()), response -> removed(gone, response));
        }
        return 1;
    }

    /**
     * Adds a non-voting server, or demotes the voter with its id and address. Its row is written first, so that it is
     * never a learner that may be promoted.
     *
     * @param level at which a command that is proposed now will be applied
     */
    void addNonVoter(ChangeMembers request, StateView view, int level, Consumer<Answer> onResponse) {
        long requestId = request.requestId();
        ChangeMembers demotion = new ChangeMembers(requestId, MemberChange.DEMOTE, request.memberId());
        Refusal refusal = ApplyRule.KEEPS_NON_VOTERS.holdsAt(level)
                ? group.refusal(request)
                : Refusal.of(RefusalCode.LEVEL_TOO_LOW, "have non-voting servers");
        if (refusal != null || proposals.isFull()) {
            onResponse.accept(
                    refusal == null
                            ? new GatewayMessage.Busy(requestId)
                            : new GatewayMessage.Refused(requestId, refusal));
            return;
        }
        joiningCount++;
        Consumer<Answer> end = response -> {
            joiningCount--;
            onResponse.accept(response);
        };
        Consumer<Answer> added = ifAccepted(() -> group.change(demotion, end), end);
        if (Tables.NON_VOTERS.stored(view, request.memberId()) != null) {
            // A server repeats its request until its first entry arrives, which may take a long snapshot.
            group.change(request, added);
            return;
        }
        Consumer<Answer> written = ifAccepted(() -> group.change(request, added), end);
        Write row = Tables.NON_VOTERS.put(request.memberId(), Opaque.NONE, Command.ANY_INDEX);
        proposals.propose(new Command.WriteKeyValues(List.of(row)), new Proposals.OutcomeHandler() {
            @Override
            public void applied(CommandOutcome outcome) {
                written.accept(Responses.applied(requestId, outcome));
            }

            @Override
            public void lost(Proposals.Loss loss, String reason) {
                end.accept(Responses.lost(requestId, loss, reason));
            }
        });
    }

    private static Consumer<Answer> ifAccepted(Runnable next, Consumer<Answer> otherwise) {
        return response -> {
            if (response instanceof GatewayMessage.Accepted) {
                next.run();
            } else {
                otherwise.accept(response);
            }
        };
    }

    /** The autopilot's settings; the defaults, which remove no server, if their row is unreadable. */
    private static AutopilotConfig configOf(StateView view) {
        try {
            return AutopilotConfig.of(view);
        } catch (UnreadableRow unreadable) {
            return AutopilotConfig.DEFAULT;
        }
    }

    private void dropFormerRows(KeyValueTable<Integer, ?> table, StateView view, List<MemberState> members) {
        List<Write> deletions = table.keys(view).stream()
                .filter(id -> members.stream().noneMatch(member -> member.memberId() == id))
                .map(id -> table.delete(id, Command.ANY_INDEX))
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
