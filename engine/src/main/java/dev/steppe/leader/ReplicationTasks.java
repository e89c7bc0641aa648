package dev.steppe.leader;

import dev.steppe.base.Entropy;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.region.RegionDirectory;
import dev.steppe.region.RegionMessage;
import dev.steppe.replication.Authority;
import dev.steppe.replication.Follower;
import dev.steppe.replication.Publisher;
import dev.steppe.replication.Replicator;
import dev.steppe.replication.Replicator.Outcome;
import dev.steppe.runtime.Mailbox;
import dev.steppe.state.StateView;
import dev.steppe.transport.PeerIdentity;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Replicator} of each term that this server leads. Owned by the leader agent. */
final class ReplicationTasks {
    private final RaftServer<CommandOutcome> raft;
    private final Proposals proposals;
    private final Mailbox<LeaderMessage.Internal> inbox;
    private @Nullable Wiring wiring;
    private @Nullable Replicator replicator;
    /** The term that this server leads; 0 while it follows. */
    private long term;

    private int leaderId = -1;
    /** The index shift of the state that the replicator has compared with; a restore changes it. */
    private long shiftIndex;

    /** What a server with links to other regions knows of them. */
    record Wiring(Authority authority, RegionDirectory directory, FederationTasks.RegionLinks links, Entropy entropy) {}

    ReplicationTasks(RaftServer<CommandOutcome> raft, Proposals proposals, Mailbox<LeaderMessage.Internal> inbox) {
        this.raft = raft;
        this.proposals = proposals;
        this.inbox = inbox;
    }

    /** Sets the links to other regions. Call it before the first duty cycle. */
    void connect(Wiring newWiring) {
        wiring = newWiring;
    }

    void lead(long newTerm) {
        term = newTerm;
        replicator = null;
    }

    void follow(int newLeaderId) {
        term = 0;
        replicator = null;
        leaderId = newLeaderId;
    }

    /** See {@link Authority#hasAclsIn}. */
    boolean hasAclsIn(StateView view) {
        return wiring == null
                ? AclTables.marker(view) != null
                : wiring.authority().hasAclsIn(view);
    }

    /** Whether another region is authoritative. */
    boolean isFollowing() {
        return wiring != null && wiring.authority().isElsewhere();
    }

    /** Why the request must go to the authoritative region; null if it need not. */
    @Nullable
    Refusal check(GatewayMessage.Ask request, StateView view) {
        return wiring != null && request instanceof GatewayMessage.Propose propose
                ? wiring.authority().check(propose.command(), view)
                : null;
    }

    void onMessage(RegionMessage message, PeerIdentity peer) {
        if (wiring == null || !wiring.directory().isKnown(peer.region())) {
            return;
        }
        int memberId = (int) peer.memberId();
        if (message instanceof RegionMessage.Pull pull && !(replicator instanceof Publisher)) {
            RegionMessage response = term == 0
                    ? new RegionMessage.NotLeader(pull.id(), leaderId)
                    : new RegionMessage.Pulled(pull.id(), refusal(wiring.authority()), "", false, List.of());
            wiring.links().send(peer.region(), memberId, response);
        } else if (replicator != null) {
            replicator.onMessage(peer.region(), memberId, message, raft.entryTimeMs());
        }
    }

    private static String refusal(Authority authority) {
        return authority.source().equals(authority.region())
                ? "region " + authority.region() + " has not completed its upgrade"
                : "the leader of region " + authority.region() + " does not take its region for authoritative:"
                        + " set the same authoritative_region on all servers";
    }

    /** Called while this server leads. */
    int doWork(StateView view) {
        if (wiring == null || wiring.authority().source().isEmpty() || !view.follows(ApplyRule.KEEPS_ACLS)) {
            return 0;
        }
        if (replicator == null || shiftIndex != view.shift().index()) {
            shiftIndex = view.shift().index();
            Authority authority = wiring.authority();
            ServerEffects effects = new ServerEffects(wiring.links());
            replicator = authority.isElsewhere()
                    ? new Follower(authority.source(), wiring.directory(), effects, term, raft.entryTimeMs())
                    : new Publisher(authority.region(), effects, wiring.entropy());
        }
        return replicator.doWork(view, raft.entryTimeMs());
    }

    private final class ServerEffects implements Replicator.Effects {
        private final FederationTasks.RegionLinks links;

        private ServerEffects(FederationTasks.RegionLinks links) {
            this.links = links;
        }

        @Override
        public void send(String region, int memberId, RegionMessage message) {
            links.send(region, memberId, message);
        }

        @Override
        public void propose(Command command, Consumer<Outcome> onEnd) {
            proposals.propose(command, new Proposals.OutcomeHandler() {
                @Override
                public void applied(CommandOutcome outcome) {
                    onEnd.accept(new Outcome(
                            outcome instanceof CommandOutcome.Done,
                            outcome instanceof CommandOutcome.Refused refused ? refused.sentence() : ""));
                }

                @Override
                public void lost(Proposals.Loss loss, String reason) {
                    onEnd.accept(new Outcome(false, loss == Proposals.Loss.REFUSED ? reason : ""));
                }
            });
        }

        /** A read that is refused, or finds the mailbox full, needs no result: the other region pulls again. */
        @Override
        public void read(Runnable onReadable) {
            var _ = raft.read(new ReadListener() {
                @Override
                public void onReadable(long appliedIndex) {
                    boolean unusedIsQueued = inbox.offer(new LeaderMessage.PullReadable(onReadable));
                }

                @Override
                public void onRefused(String reason) {}
            });
        }

        @Override
        public void warn(String message) {
            System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, "{0}", message);
        }
    }
}
