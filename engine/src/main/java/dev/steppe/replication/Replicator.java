package dev.steppe.replication;

import dev.steppe.command.Command;
import dev.steppe.region.RegionMessage;
import dev.steppe.state.StateView;
import java.util.function.Consumer;

/** The part of a leader in replication, for one term. Time is the region's log time. Owned by the leader agent. */
public sealed interface Replicator permits Publisher, Follower {
    /** A message arrived from a server of another region. */
    void onMessage(String region, int memberId, RegionMessage message, long nowMs);

    /** Does the work that is due, and returns its amount; {@code view} contains every proposal that has ended. */
    int doWork(StateView view, long nowMs);

    /** What a replicator has its server do. Results arrive later, on the owner. */
    interface Effects {
        /** Sends a message, which may be lost. */
        void send(String region, int memberId, RegionMessage message);

        /** Proposes a command; {@code onEnd} is called once. */
        void propose(Command command, Consumer<Outcome> onEnd);

        /** Calls {@code onReadable} once the state contains everything committed before now, unless the term ends. */
        void read(Runnable onReadable);

        /** Logs something that an operator must know. */
        void warn(String message);
    }

    /**
     * How a proposal ended. If it is neither applied nor refused, it may be repeated.
     *
     * @param refusal empty unless the command is refused
     */
    record Outcome(boolean isApplied, String refusal) {}
}
