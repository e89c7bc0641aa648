package dev.steppe.agent.event;

import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.DeploymentWriter;
import dev.steppe.agent.api.EvaluationWriter;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.catalog.ServiceInstances;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** Finds the changes of one entry in its journal and the views before and after it. Their order is deterministic. */
final class EntryDiff {
    private final StateView before;
    private final StateView view;
    private final RegionRows rows;
    private final Journal journal;
    private final Sink changes;
    /** The allocations whose services may have changed. */
    private final Set<AllocationId> registrants = new TreeSet<>();

    /** Receives the changes in the order of their events. */
    interface Sink {
        void accept(Change change);

        /** A {@link Change.OfAllocation} without its records; must not move the cursor. */
        void accept(AllocationCursor row, AllocationWriter.Related related, boolean isNew);
    }

    private EntryDiff(StateView before, RegionRows rows, Sink changes) {
        this.changes = changes;
        this.before = before;
        this.rows = rows;
        view = rows.view();
        journal = view.journal();
    }

    /** Passes the changes to {@code changes}. The journal of {@code rows} must begin at {@code before}. */
    static void between(StateView before, RegionRows rows, ServiceInstances services, Sink changes) {
        EntryDiff diff = new EntryDiff(before, rows, changes);
        diff.addJobs();
        diff.addEvaluations();
        diff.addAllocations();
        diff.addDeployments();
        diff.addNodes();
        diff.addServices(services);
    }

    private RegionRows rowsBefore() {
        return new RegionRows(rows.region(), before, rows.ids(), rows.times());
    }

    private void addJobs() {
        if (!journal.hasJobs()) {
            return;
        }
        JobWriter writer = new JobWriter(rows);
        JobWriter oldWriter = new JobWriter(rowsBefore());
        for (JobVersion row : journal.displaced().overwrittenJobs()) {
            changes.accept(new Change.OfJob("JobRegistered", writer.join(row)));
        }
        for (JobKey key : journal.jobs()) {
            JobVersion old = oldWriter.newest(key);
            JobVersion row = writer.newest(key);
            if (row == null) {
                if (old != null) {
                    changes.accept(
                            new Removal(Topic.JOB, key, key, 0, old.indexes().createIndex()));
                }
            } else if (old == null || isResubmittedOrStopped(old, row)) {
                changes.accept(new Change.OfJob(row.stopped() ? "JobDeregistered" : "JobRegistered", writer.join(row)));
            } else if (hasOtherMarks(key)) {
                changes.accept(new Change.OfJob("JobUpdated", writer.join(row)));
            }
        }
    }

    private static boolean isResubmittedOrStopped(JobVersion old, JobVersion row) {
        return old.indexes().jobModifyIndex() != row.indexes().jobModifyIndex()
                || old.specHash() != row.specHash()
                || old.stopped() != row.stopped();
    }

    /** Whether the tag or the stability of any version has changed. */
    private boolean hasOtherMarks(JobKey key) {
        for (JobVersion row : view.storedVersions(key)) {
            JobVersion old = before.jobVersion(key, row.indexes().createIndex(), row.version());
            if (old != null && (old.stable() != row.stable() || !old.tag().equals(row.tag()))) {
                return true;
            }
        }
        return false;
    }

    private void addEvaluations() {
        EvaluationWriter writer = new EvaluationWriter(rows);
        for (long id : journal.evaluations()) {
            Evaluation row = view.evaluation(id);
            if (row != null && row.modifyIndex() > before.index()) {
                changes.accept(new Change.OfEvaluation(writer.join(row)));
            }
        }
        for (Long id : journal.displaced().removedEvaluations()) {
            Evaluation old = before.evaluation(id);
            if (old != null) {
                changes.accept(new Removal(Topic.EVALUATION, old.job(), id, old.deploymentId(), old.createIndex()));
            }
        }
    }

    private void addAllocations() {
        AllocationWriter writer = new AllocationWriter(rows);
        Set<AllocationId> overwritten = new HashSet<>(); // look-up only
        for (var row = AllocationCursor.of(journal.displaced().overwrittenAllocations()); row.next(); ) {
            addAllocation(row, writer, overwritten.add(row.id()));
        }
        for (AllocationCursor row = journal.allocationCursor(); row.next(); ) {
            if (row.modifyIndex() > before.index()) {
                addAllocation(row, writer, overwritten.isEmpty() || !overwritten.contains(row.id()));
            }
        }
        for (AllocationCursor row = journal.taskStatesCursor(); row.next(); ) {
            if (row.modifyIndex() <= before.index()) {
                addAllocation(row, writer, false);
            }
            if (ServiceInstances.hasRegistrations(before.taskStatesOf(row))) {
                registrants.add(row.id());
            }
        }
        for (AllocationId id : journal.displaced().removedAllocations()) {
            AllocationCursor old = before.cursorAt(id);
            if (old != null) {
                long deploymentId = old.origin().deploymentId();
                changes.accept(new Removal(Topic.ALLOCATION, old.job(), id, deploymentId, old.createIndex()));
                if (!old.status().client().isTerminal()) {
                    registrants.add(id);
                }
            }
        }
    }

    private void addAllocation(AllocationCursor row, AllocationWriter writer, boolean isFirstChange) {
        AllocationWriter.Related related = writer.relatedTo(row);
        changes.accept(row, related, isFirstChange && row.createIndex() > before.index());
        if (ServiceInstances.hasRegistrations(related.tasks())) {
            registrants.add(row.id());
        }
    }

    private void addDeployments() {
        for (long id : journal.deployments()) {
            Deployment row = view.deployment(id);
            if (row != null && row.modifyIndex() > before.index()) {
                changes.accept(new Change.OfDeployment(new DeploymentWriter(rows).join(row)));
            }
        }
        for (Long id : journal.displaced().removedDeployments()) {
            Deployment old = before.deployment(id);
            if (old != null) {
                changes.accept(new Removal(Topic.DEPLOYMENT, old.job(), id, 0, old.createIndex()));
            }
        }
    }

    private void addNodes() {
        if (view.nodeHash() == before.nodeHash()
                && journal.displaced().removedNodes().isEmpty()) {
            return; // The journal has only nodes whose usage has changed.
        }
        journal.forEachNode(ordinal -> {
            NodeRow row = view.nodeAt(ordinal);
            if (row.modifyIndex() > before.index()) {
                changes.accept(new Change.OfNode(row, row.createIndex() > before.index()));
                addRegistrants(view.liveCursorOn(ordinal));
                addRegistrants(view.shuttingDownCursorOn(ordinal));
            }
        });
        for (String id : journal.displaced().removedNodes()) {
            NodeRow old = before.node(id);
            if (old != null) {
                changes.accept(new Removal(Topic.NODE, null, id, 0, old.createIndex()));
            }
        }
    }

    private void addRegistrants(AllocationCursor allocations) {
        while (allocations.next()) {
            registrants.add(allocations.id());
        }
    }

    private void addServices(ServiceInstances services) {
        for (AllocationId id : registrants) {
            services.compare(
                    id,
                    before,
                    view,
                    gone -> changes.accept(new Change.OfService(gone, true)),
                    put -> changes.accept(new Change.OfService(put, false)));
        }
    }
}
