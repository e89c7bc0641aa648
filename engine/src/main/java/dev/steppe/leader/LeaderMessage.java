package dev.steppe.leader;

import dev.steppe.access.Principal;
import dev.steppe.claim.Claims;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.leader.broker.Lease;
import dev.steppe.model.job.JobKey;
import dev.steppe.planner.Shortfall;
import dev.steppe.rebalance.DrainSearch;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.state.StateView;
import dev.steppe.transport.Link;
import dev.steppe.transport.PeerIdentity;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Everything that the {@link LeaderAgent} is sent, except views of the state. */
public sealed interface LeaderMessage {
    /** Calls the method that handles this message. On the leader agent. */
    void deliver(LeaderAgent leader);

    /** A message from an agent of the same server. */
    sealed interface Internal extends LeaderMessage
            permits Lead,
                    Follow,
                    ReadReady,
                    ReadRefused,
                    PullReadable,
                    LeaseConcluded,
                    LeaseFinished,
                    LeaseFailed,
                    LeaseContinued,
                    SweepReported,
                    RoomSearched,
                    ProposalOutcome,
                    GroupResponse,
                    FromServer {}

    /**
     * A message from a client, the embedder, another region or the rollout watcher. These messages have a mailbox of
     * their own, so that a flood of them cannot displace internal ones.
     */
    sealed interface External extends LeaderMessage
            permits Request, ToLeader, Validated, AwaitSettled, FromRegion, DirectoryTask, LinkUp, LinkDown, Intent {}

    // From the apply agent.

    /** This server leads {@code term}; the newest published view contains the term's first entry. */
    record Lead(long term) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.lead(term);
        }
    }

    /** This server does not lead; {@code leaderId} is -1 if no leader is known. */
    record Follow(int leaderId) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.follow(leaderId);
        }
    }

    /** The published view is new enough for the linearizable read {@code token}. */
    record ReadReady(long token) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.federation().onReadReady(token);
        }
    }

    /** The linearizable read {@code token} failed, as this server may not lead any more. */
    record ReadRefused(long token) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.federation().onReadRefused(token);
        }
    }

    /** The linearizable read for the pull of another region has succeeded. */
    record PullReadable(Runnable onReadable) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            onReadable.run();
        }
    }

    // From the planners.

    /** The planner has finished its lease of {@code term}, and the committed plan has concluded the evaluation. */
    record LeaseConcluded(PlannerAgent planner, Lease lease, long term) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.dispatcher().onConcluded(this);
        }
    }

    /**
     * The planner has finished its lease of {@code term}.
     *
     * @param conclusion null if the log has not accepted its plan
     * @param failedUnder the claims of its last attempt; null if it submitted placements
     */
    record LeaseFinished(
            PlannerAgent planner,
            Lease lease,
            long term,
            @Nullable Conclusion conclusion,
            Shortfall shortfall,
            @Nullable Claims failedUnder)
            implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.dispatcher().onFinished(this);
        }
    }

    /** Planning threw an exception: another planner may try, and {@code conclusion} holds if that fails too. */
    record LeaseFailed(
            PlannerAgent planner,
            Lease lease,
            long term,
            @Nullable Conclusion conclusion,
            @Nullable Claims failedUnder) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.dispatcher().onFailed(this);
        }
    }

    /** The planner has examined a slice of the sweep, or as much of it as other work allowed. */
    record SweepReported(JobExaminer.Report report) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.dispatcher().onSwept(report);
        }
    }

    /** An evaluation needed another plan: the planner is still working, and its other leases wait. May be lost. */
    record LeaseContinued(PlannerAgent planner, long term) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.dispatcher().onContinued(this);
        }
    }

    // From the search agent.

    /** A search for room has ended. The leadership that began it may have ended too. */
    record RoomSearched(DrainSearch search, DrainSearch.Result result) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.tasks().onRoomSearched(this);
        }
    }

    // From clients and the embedder.

    /** A request of {@code principal} to this server; {@code onResponse} is called once, on the leader agent. */
    record Request(Ask message, Principal principal, Consumer<Answer> onResponse) implements External {
        /** A request of this process, or of a client that may also own jobs; {@code clientId} 0 = no certificate. */
        public Request(Ask request, boolean isRemote, long clientId, Consumer<Answer> onResponse) {
            this(request, isRemote ? Principal.client(clientId) : Principal.SERVER, onResponse);
        }

        /** A request without a certificate. */
        public Request(Ask request, boolean isRemote, Consumer<Answer> onResponse) {
            this(request, isRemote, 0, onResponse);
        }

        /** See {@link Principal#clientId()}. */
        public long clientId() {
            return principal.clientId();
        }

        @Override
        public void deliver(LeaderAgent leader) {
            leader.onRequest(this);
        }
    }

    /**
     * A request of this process to the leader, wherever that is; {@code onResponse} is called once, and only when the
     * view of this server has the accepted entry.
     */
    record ToLeader(Ask message, Consumer<Answer> onResponse) implements External {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.onToLeader(this);
        }
    }

    /**
     * A message with a job or a worker's call that {@link SubmissionChecks} has checked; no other class creates one.
     */
    final class Validated implements External {
        final Ask request;
        /** The encoded job, see {@code CommandCodec.bodyOf}; empty for a worker's call. */
        final byte[] body;
        /** The encoded length of the whole command. */
        final int lengthBytes;
        /** The level for which the command was encoded. */
        final int level;

        private final External message;

        Validated(External message, Ask request, byte[] body, int lengthBytes, int level) {
            this.message = message;
            this.request = request;
            this.body = body;
            this.lengthBytes = lengthBytes;
            this.level = level;
        }

        @Override
        public void deliver(LeaderAgent leader) {
            leader.validator().remember(this);
            message.deliver(leader);
        }
    }

    /**
     * Calls {@code settled} once every evaluation of {@code job} that exists now is finished, or {@code givenUp} with
     * the reason why the region does not finish them.
     */
    record AwaitSettled(JobKey job, Consumer<StateView> settled, Consumer<String> givenUp) implements External {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.onAwaitSettled(this);
        }
    }

    // From the Raft group and other servers of the region.

    /** A response that another thread has produced; {@code onResponse} is called on the leader agent. */
    record GroupResponse(Consumer<Answer> onResponse, Answer response) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            onResponse.accept(response);
        }
    }

    /** An event on a link that this server opened to the leader. */
    record FromServer(LinkEvent event) implements Internal {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.onServerEvent(event);
        }
    }

    // From other regions.

    /** A message of a server in another region. */
    record FromRegion(RegionMessage message, PeerIdentity peer) implements External {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.federation().onMessage(message, peer);
            leader.replication().onMessage(message, peer);
        }
    }

    /** A step in keeping the directory of regions, which the links of this server define. */
    record DirectoryTask(Runnable step) implements External {
        @Override
        public void deliver(LeaderAgent leader) {
            step.run();
        }
    }

    /** A connection with a server of another region is up. */
    record LinkUp(Link link) implements External {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.federation().onLinkUp(link);
        }
    }

    /** A connection with a server of another region has ended. */
    record LinkDown(Link link) implements External {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.federation().onLinkDown(link);
        }
    }

    // From the rollout watcher.

    /** An intent of the rollout watcher. */
    record Intent(RolloutIntent intent) implements External {
        @Override
        public void deliver(LeaderAgent leader) {
            leader.federation().onIntent(intent);
        }
    }
}
