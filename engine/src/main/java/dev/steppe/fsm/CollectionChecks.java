package dev.steppe.fsm;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;

/** Decides in apply which of the rows that a collection names are removed. */
sealed interface CollectionChecks permits CollectionDecision, OldCollectionPolicy {
    /** Whether the job is removed with all of its versions; {@code current} is its current version. */
    boolean isCollectable(JobVersion current);

    boolean isCollectable(Allocation row);

    boolean isCollectable(Evaluation row);

    boolean isCollectable(Deployment row);

    boolean isCollectable(NodeRow row);

    /** Whether an allocation that is shutting down counts as complete without a report. */
    boolean hasEndedInSilence(Allocation row);
}
