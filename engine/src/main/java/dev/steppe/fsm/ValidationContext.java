package dev.steppe.fsm;

import dev.steppe.model.job.ValidJobs;
import dev.steppe.state.StateView;

/** What the leader knows when it validates a command, before the command is proposed. */
public interface ValidationContext {
    /** The newest applied state. */
    StateView view();

    /** Whether the node exists, or its registration has been proposed. */
    boolean hasNode(String nodeId);

    /** Jobs that passed validation lately. */
    ValidJobs validJobs();
}
