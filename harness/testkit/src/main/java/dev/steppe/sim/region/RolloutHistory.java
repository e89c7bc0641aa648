package dev.steppe.sim.region;

import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.rollout.RolloutMembership;
import java.util.List;
import java.util.TreeSet;

/** What has been observed of one rollout so far, in all regions. */
final class RolloutHistory {
    /** Its membership in the region that registered it first. */
    final RolloutMembership first;

    /** The number with which it was submitted. */
    final long version;
    /** How many rollouts were staged anywhere before it. Versions tell no order across a partition. */
    final int sequence;

    /** Regions that have ever run it. */
    final TreeSet<String> started = new TreeSet<>();
    /** Regions in which it was complete at some time. */
    final TreeSet<String> complete = new TreeSet<>();
    /** Regions that have seen all others complete. */
    final TreeSet<String> promised = new TreeSet<>();
    /** Regions in which the job was stopped. */
    final TreeSet<String> detached = new TreeSet<>();

    final TreeSet<String> failed = new TreeSet<>();
    /** Regions that gave it up without failing the rollout: it was superseded, or they were deferred. */
    final TreeSet<String> abandoned = new TreeSet<>();
    /** The deferred regions among the {@link #abandoned} in which a newer version has cancelled the catch-up. */
    final TreeSet<String> supersededInCatchUp = new TreeSet<>();

    final TreeSet<String> successful = new TreeSet<>();
    /** Whether an operator unblocked or failed a region, or stopped the job there. */
    boolean isForced;

    /** Whether a region has rightly taken it for superseded; the others then follow that region. */
    boolean isSuperseded;
    /** Whether a region failed because nothing moved anywhere. */
    boolean isStalled;

    /** Regions in which it failed or was cancelled. */
    final TreeSet<String> over = new TreeSet<>();

    RolloutHistory(RolloutMembership first, long version, int sequence) {
        this.sequence = sequence;
        this.first = first;
        this.version = version;
    }

    /** Whether {@code membership} is of the same submission. */
    boolean agrees(RolloutMembership membership) {
        return first.sourceHash() == membership.sourceHash()
                && first.regions().equals(membership.regions())
                && first.strategy().equals(membership.strategy());
    }

    /** Whether {@code region} has failed or abandoned it. */
    boolean isGivenUpIn(String region) {
        return failed.contains(region) || abandoned.contains(region);
    }

    /** The same, unless a newer version has only cancelled its catch-up there, as it cancels any other deployment. */
    boolean hasFailedIn(String region) {
        return isGivenUpIn(region) && !supersededInCatchUp.contains(region);
    }

    /** Whether every region was complete, or has left the rollout. */
    boolean wasCompleteEverywhere() {
        return first.regions().stream().allMatch(name -> complete.contains(name) || detached.contains(name));
    }

    /** Whether the strategy fails {@code region} with one of the failed regions. */
    boolean isReachedByFailure(String region) {
        if (isStalled && first.strategy().onStall() == RolloutStrategy.Waiting.FAIL) {
            return true; // All regions give up together.
        }
        List<String> list = first.regions();
        return failed.stream().anyMatch(name -> switch (first.onFailure()) {
            case FAIL_ALL -> !name.equals(region);
            case DEFAULT -> list.indexOf(name) < list.indexOf(region);
            case FAIL_LOCAL -> false;
        });
    }

    /** Whether all regions or none are successful, unless an operator decides otherwise. */
    boolean isStrict() {
        return first.strategy().commit() == RolloutStrategy.Commit.STRICT && !isForced;
    }
}
