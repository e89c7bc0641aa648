package dev.steppe.leader;

import dev.steppe.command.CommandOutcome;

/** The outcome of a proposal, sent by the apply agent to the agent that proposed: the leader agent or the applier. */
sealed interface ProposalOutcome extends LeaderMessage.Internal, ApplierMessage {
    /** Calls the method that handles this outcome. On the agent that proposed. */
    void deliver();

    @Override
    default void deliver(LeaderAgent leader) {
        deliver();
    }

    @Override
    default void deliver(ApplierAgent applier) {
        deliver();
    }

    /** The command was committed and applied. */
    record Applied(Proposals proposals, Proposals.OutcomeHandler handler, CommandOutcome outcome)
            implements ProposalOutcome {
        @Override
        public void deliver() {
            proposals.onApplied(this);
        }
    }

    /** The command was not applied here; {@code reason} is written for people. */
    record Lost(Proposals proposals, Proposals.OutcomeHandler handler, Proposals.Loss loss, String reason)
            implements ProposalOutcome {
        @Override
        public void deliver() {
            proposals.onLost(this);
        }
    }
}
