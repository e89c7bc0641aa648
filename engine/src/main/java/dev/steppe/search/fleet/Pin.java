package dev.steppe.search.fleet;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.MoveObstacle.Kind;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.move.MoveRules;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/**
 * Why a live allocation stays where it is.
 *
 * @param isObstacle false if the goal does not concern the allocation, so that a plan does not report it
 */
record Pin(Kind kind, String reason, boolean isObstacle) {
    static final Pin UNCONCERNED = new Pin(Kind.PINNED, "the goal does not concern it", false);
    static final Pin OUTAGE =
            new Pin(Kind.OUTAGE, "a move would leave its group without a serving allocation; allow outages", true);

    static Pin because(String reason) {
        return new Pin(Kind.PINNED, reason, true);
    }

    /** The pin that follows from the state of the allocation and of its job; null if that state allows a move. */
    static @Nullable Pin of(Allocation row, StateView view) {
        CodedReason obstacle = MoveRules.obstacle(view, row, true);
        return obstacle == null ? null : because(obstacle.text());
    }

    /** The pin of a group whose move would lose its data, or restart or scatter its gang; else null. */
    static @Nullable Pin of(Job job, TaskGroup group) {
        GroupNeeds needs = group.needs();
        Topology topology = Topology.of(job); // The planner's check knows only required topologies.
        if (MemberLoss.of(job) == MemberLoss.RESTART) {
            return because("its gang would restart whole");
        } else if (!topology.isNone() && !topology.isRequired()) {
            return because("its gang prefers a topology");
        } else if (needs.stickyDisk() && !needs.migrateDisk()) {
            return because("it has a sticky disk that does not migrate");
        }
        return needs.volumes().stream().anyMatch(volume -> volume.kind() == VolumeAsk.Kind.HOST && !volume.readOnly())
                ? because("it has a writable host volume")
                : null;
    }
}
