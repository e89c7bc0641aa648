package dev.steppe.state;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.runtime.Published;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;

/** A planner reads a view while apply writes to the arrays that the view shares with the transaction. */
public final class StateViewStress {
    /** The two keys have one hash code, so a search for the second passes the entry of the first. */
    private static final JobVersion FIRST = job("Aa");

    private static final JobVersion SECOND = job("BB");
    private static final Node NODE = Node.of("node", "dc1", new Resources(1_000, 1_000, 1_000));

    private StateViewStress() {}

    private static JobVersion job(String id) {
        Job job = Job.of(id, TaskGroup.of("g", 2, Task.of("t", "exec", 1, 1)));
        return new JobVersion(job, 0, 0, 0, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0));
    }

    private static Allocation allocation(int ordinal, long modifyIndex) {
        return new Allocation(
                AllocationId.of(1, 1, ordinal),
                new Allocation.Slot(FIRST.key(), "g", ordinal),
                NODE.id(),
                new Allocation.Origin(1, 0, 0),
                new Resources(1, 1, 1),
                null,
                0,
                Allocation.Status.PENDING,
                1,
                modifyIndex);
    }

    /** The index and the pages of jobs. */
    @JCStressTest
    @Outcome(
            id = {"1, 1, 0", "2, 0, 1"},
            expect = ACCEPTABLE,
            desc = "Only the job of the view.")
    @Outcome(expect = FORBIDDEN, desc = "A part of the other state.")
    @State
    public static class Jobs {
        private final StateStore store = new StateStore();
        private final Published<StateView> published;

        public Jobs() {
            store.tx().putJob(FIRST);
            published = new Published<>(store.commit(1, 1));
        }

        @Actor
        public void apply() {
            store.tx().putJob(SECOND);
            store.tx().purgeJob(FIRST.key());
            published.publish(store.commit(2, 2));
        }

        @Actor
        public void planner(III_Result seen) {
            StateView view = published.get();
            seen.r1 = (int) view.index();
            seen.r2 = view.jobVersions(FIRST.key()).size();
            seen.r3 = view.jobVersions(SECOND.key()).size();
        }
    }

    /** The pages of allocations, and their lists by job and by node. */
    @JCStressTest
    @Outcome(
            id = {"1, 1, 1", "2, 4, 2"},
            expect = ACCEPTABLE,
            desc = "Only the rows of the view.")
    @Outcome(expect = FORBIDDEN, desc = "A part of the other state.")
    @State
    public static class Allocations {
        private final StateStore store = new StateStore();
        private final Published<StateView> published;

        public Allocations() {
            store.tx().putJob(FIRST);
            store.tx().putNode(NODE, NodeStatus.READY, 1);
            store.tx().putAllocation(allocation(0, 1));
            published = new Published<>(store.commit(1, 1));
        }

        @Actor
        public void apply() {
            store.tx().putAllocation(allocation(1, 2));
            store.tx().putAllocation(allocation(0, 2));
            published.publish(store.commit(2, 2));
        }

        @Actor
        public void planner(III_Result seen) {
            StateView view = published.get();
            seen.r1 = (int) view.index();
            seen.r2 = (int) view.allocationsOfJob(FIRST.key()).stream()
                    .mapToLong(Allocation::modifyIndex)
                    .sum();
            seen.r3 = view.liveCursorOn(0).count();
        }
    }
}
