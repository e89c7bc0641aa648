package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Plan;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;

/** Checks that evaluations change nothing in a region at rest (PL19), until something else happens there. */
final class FixedPointChecker {
    private final Findings findings;
    private final StateView atRest;
    private boolean isAtRest = true;

    FixedPointChecker(Findings findings, StateView atRest) {
        this.findings = findings;
        this.atRest = atRest;
    }

    /** As by an operator, for each job that does not take that as a request to run again. */
    List<Command> evaluations() {
        List<Command> requests = new ArrayList<>();
        atRest.forEachJob(job -> {
            if (!BatchRun.isOver(atRest, job) && !hasEndedOnANode(job)) {
                requests.add(new Command.EvaluateJob(job.key(), false));
            }
        });
        return requests;
    }

    private boolean hasEndedOnANode(JobVersion job) {
        return job.spec().type() == JobType.SYSTEM
                && atRest.allocationsOfJob(job.key()).stream()
                        .filter(row -> row.history().next() == null && row.isTerminal())
                        .anyMatch(row -> !row.isServerTerminal()
                                || row.history().transition().migrate());
    }

    void check(AppliedEntry entry) {
        if (entry.command() instanceof Command.CommitPlans commit) {
            commit.plans()
                    .forEach(each -> findings.check(
                            !isAtRest || isIdle(each.plan()), "PL19", "an evaluation at rest plans", each.plan()));
        } else if (entry.command() instanceof Command.ConcludeEvaluations) {
            findings.metIf(isAtRest, EngineMark.EVALUATED_AT_REST);
        } else if (!(entry.command() instanceof Command.EvaluateJob) && !QueueHistory.storesPastUse(entry)) {
            isAtRest = false; // A deadline has passed, or garbage was collected.
        }
    }

    /** Every attempt that finds no node for a replacement notes that again. */
    private static boolean isIdle(Plan plan) {
        return plan.places().isEmpty()
                && plan.stops().isEmpty()
                && plan.updates().isEmpty()
                && plan.followUps().isEmpty()
                && plan.deployment().isNone()
                && plan.marks().stream().allMatch(mark -> mark.kind() == Plan.MarkKind.FOUND_NO_NODE);
    }
}
