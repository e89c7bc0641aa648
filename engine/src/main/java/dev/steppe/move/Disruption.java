package dev.steppe.move;

import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.reconcile.DisruptionBudget;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/** What a move costs a job ({@code engine/docs/operate/rebalancing.md#how-moves-are-made}). Stateless, any thread. */
public final class Disruption {
    private Disruption() {}

    /** Whether an allocation of the group may run beside its successor, as far as the job is concerned. */
    public static boolean allowsTwoAtOnce(Job job, TaskGroup group) {
        Disconnect disconnect = group.policies().disconnect();
        GroupNeeds needs = group.needs();
        return job.type() == JobType.SERVICE
                && !job.allAtOnce()
                && !group.settings().valueOf(SpecSettings.MOVE_STOPS_FIRST)
                && disconnect.replace()
                && disconnect.stopOnClientAfterMs() == 0
                && !needs.stickyDisk()
                && !needs.migrateDisk()
                && needs.volumes().stream().allMatch(Disruption::isShared);
    }

    /** Whether two nodes may use the volume at once, and each sees the same data. */
    private static boolean isShared(VolumeAsk volume) {
        if (volume.sticky()) {
            return false;
        } else if (volume.kind() == VolumeAsk.Kind.HOST) {
            return volume.readOnly();
        }
        return volume.accessMode().equals("multi-node-multi-writer")
                || (volume.readOnly() && volume.accessMode().startsWith("multi-node-"));
    }

    /**
     * Whether the current version of the live allocation's job allows two at once, and so does the version that the
     * allocation runs.
     */
    public static boolean allowsTwoAtOnce(StateReads state, Allocation row) {
        JobKey key = row.slot().job();
        JobVersion job = state.job(key);
        if (job == null || !allowsTwoAtOnce(job, row)) {
            return false;
        }
        Allocation.Origin origin = row.origin();
        return origin.isOf(job)
                || allowsTwoAtOnce(state.jobVersion(key, origin.jobCreateIndex(), origin.jobVersion()), row);
    }

    private static boolean allowsTwoAtOnce(@Nullable JobVersion job, Allocation row) {
        TaskGroup group =
                job == null ? null : job.spec().group(row.slot().group()).orElse(null);
        return job != null && group != null && allowsTwoAtOnce(job.spec(), group);
    }

    /**
     * Whether a move that begins now keeps the allocation running: its job, its quota and the limits allow both. A
     * drain keeps no allocation that is down, whose successor may never be healthy either.
     */
    public static boolean startsFirst(StateReads state, Allocation row) {
        QuotaBudget quota = Quota.budgetOf(state, row.slot().job().namespace());
        return state.follows(ApplyRule.MOVES_SECURE_SUCCESSORS)
                && allowsTwoAtOnce(state, row)
                && !(DisruptionBudget.isDown(row.status(), state.allocationFields(row.id()))
                        && MoveRules.isDrained(state, row))
                && (quota == null || quota.fits(Usage.of(row)))
                && RegionLimits.shortage(row.held().limits(), state) == null;
    }

    /**
     * Whether a move of the live allocation would leave its group without a serving allocation. In a group of several,
     * a move that stops first waits until another allocation serves.
     */
    public static boolean isOutage(StateReads state, Allocation row) {
        JobVersion job = state.job(row.slot().job());
        TaskGroup group =
                job == null ? null : job.spec().group(row.slot().group()).orElse(null);
        return group != null && group.count() <= 1 && !startsFirst(state, row);
    }
}
