package dev.steppe.applier;

import dev.steppe.command.Command;

/** What the applier requests. Called on the applier's own thread, in a defined order; must not call back. */
public interface ApplierOutput {
    /**
     * Propose this entry, in the order of the calls. The outcome must be returned once, through
     * {@link PlanApplier#judged} or {@link PlanApplier#dropped}.
     */
    void propose(Command.CommitPlans entry);

    /** Make this node ineligible: {@code refusalCount} plans failed on it within the window. */
    void close(String nodeId, int refusalCount);

    /** The response to the plan that was offered with {@code ticket}. */
    void answer(long ticket, PlanAnswer response);
}
