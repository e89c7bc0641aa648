package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.keyvalue.Tables;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the region agree with this server's configuration on whether it may vote. A non-voting server adds itself while
 * its log is empty, so that one which an operator has removed stays away. A server that no longer has the setting
 * deletes its row, and may then be promoted. Owned by the leader agent.
 */
final class NonVoterRegistration {
    private static final long PERIOD_MS = 250;
    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final RaftServer<?> raft;
    private final @Nullable Member nonVoter;
    private final BiConsumer<LongFunction<Ask>, Consumer<Answer>> leader;
    private final String rowKey;
    private boolean isRequesting;
    private long nextCheckMs = Long.MIN_VALUE;
    /** The last refusal; each is logged once. */
    private String refusal = "";

    /**
     * Sends no request yet.
     *
     * @param nonVoter this server, if it is configured as non-voting
     * @param leader sends a request to the leader
     */
    NonVoterRegistration(
            RaftServer<?> raft, @Nullable Member nonVoter, BiConsumer<LongFunction<Ask>, Consumer<Answer>> leader) {
        this.raft = raft;
        this.nonVoter = nonVoter;
        this.leader = leader;
        rowKey = Tables.NON_VOTERS.storedKey(raft.status().memberId());
    }

    int doWork(StateView view, long nowMs) {
        if (isRequesting || nowMs < nextCheckMs) {
            return 0;
        }
        nextCheckMs = nowMs + PERIOD_MS;
        boolean hasRow = view.keyValue(rowKey) != null;
        Member self = nonVoter;
        if (self == null && hasRow) {
            Command deletion = new Command.WriteKeyValues(
                    List.of(Tables.NON_VOTERS.delete(raft.status().memberId(), Command.ANY_INDEX)));
            request(id -> new GatewayMessage.Propose(id, deletion));
        } else if (self != null && isUnregistered(hasRow)) {
            request(id -> new ChangeMembers(id, MemberChange.ADD_NON_VOTING, self.id(), self.host(), self.port()));
        }
        return isRequesting ? 1 : 0;
    }

    private boolean isUnregistered(boolean hasRow) {
        RaftStatus status = raft.status();
        Membership membership = status.group().membership();
        boolean isMember =
                membership.find(status.memberId()) != null && !status.group().isRemoved();
        return status.indexes().lastIndex() == 0 || (isMember && (!hasRow || membership.isVoter(status.memberId())));
    }

    private void request(LongFunction<Ask> request) {
        isRequesting = true;
        leader.accept(request, response -> {
            isRequesting = false;
            if (response instanceof GatewayMessage.Refused refused
                    && !refused.sentence().equals(refusal)) {
                refusal = refused.sentence();
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the region does not record whether this server votes: {0}",
                        refusal);
            }
        });
    }
}
