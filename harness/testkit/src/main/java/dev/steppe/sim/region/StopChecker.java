package dev.steppe.sim.region;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.StopIntent;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.TreeMap;

/** Checks the rules S17, S18 and L9 of {@link RolloutChecker}. Times are those of the simulation. */
final class StopChecker {
    private final RegionWorld world;
    /** When each submission was accepted, by the time at which it was sent. */
    private final TreeMap<Long, Long> acceptedMs = new TreeMap<>();
    /** When the last stop that a region has accepted was sent, by the region's name. */
    private final TreeMap<String, Long> lastStopMs = new TreeMap<>();

    StopChecker(RegionWorld world) {
        this.world = world;
    }

    /** The submission of that time has just been accepted. Of several, the last response counts. */
    void submitted(long submitTimeMs) {
        acceptedMs.put(submitTimeMs, world.nowMs());
    }

    /** {@code region} has accepted the stop of that time. */
    void recorded(SimRegion region, long timeMs) {
        lastStopMs.merge(region.name(), timeMs, Math::max);
    }

    void check(SimRegion region, Command command, StateView before, StateView after) {
        if (!(command instanceof Command.StopGlobally stop)) {
            return;
        }
        JobVersion current = before.job(SimJobs.APP);
        StagedSpec staged = before.staged(SimJobs.APP);
        boolean hasLaterVersion = (current != null && !current.stopped() && current.submitTimeMs() > stop.timeMs())
                || (staged != null && staged.submitTimeMs() > stop.timeMs());
        boolean hasStopped = before.stateHash() != after.stateHash();
        if (hasLaterVersion && hasStopped) {
            world.violate(
                    "S17", region.name() + " stops a version that is later than the stop of " + stop.fromRegion());
        } else if (staged == null && runsVersionFromBefore(after, stop.timeMs())) {
            world.violate(
                    "S18",
                    region.name() + " spares a version that was accepted before the stop of " + stop.fromRegion());
        } else if (hasLaterVersion || hasStopped) {
            world.met(hasStopped ? RegionMark.STOP_DELIVERED : RegionMark.STOP_OVERTAKEN);
        }
    }

    /** Which stop among these regions has not had its effect; empty if all have. */
    String omission(List<SimRegion> living) {
        for (SimRegion sender : living) {
            for (SimRegion target : living) {
                if (target.view().staged(SimJobs.APP) != null) {
                    continue; // A stop waits for the turn of a later version, which may need an operator.
                }
                if (StopIntent.Key.both(target.name(), SimJobs.APP).stream()
                        .anyMatch(key -> StopIntent.readable(sender.view(), key) != null)) {
                    return target.name() + " does not confirm the stop of " + sender.name();
                }
                if (runsVersionFromBefore(target.view(), lastStopMs.getOrDefault(sender.name(), Long.MIN_VALUE))) {
                    return target.name() + " runs a version that was accepted before the stop of " + sender.name();
                }
            }
        }
        return "";
    }

    /** A rollback does not count: a later version may have returned to an earlier one. */
    private boolean runsVersionFromBefore(StateView view, long timeMs) {
        JobVersion current = view.job(SimJobs.APP);
        return current != null
                && !current.stopped()
                && current.specVersion() == current.version()
                && acceptedMs.getOrDefault(current.submitTimeMs(), Long.MAX_VALUE) < timeMs;
    }
}
