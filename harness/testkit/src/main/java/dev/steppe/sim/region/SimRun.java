package dev.steppe.sim.region;

import dev.steppe.base.InvariantBroken;
import dev.steppe.check.InvariantViolated;
import dev.steppe.sim.QuietLog;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.Trace;

/** One run in a {@link RegionWorld} of its own. */
interface SimRun {
    RegionWorld world();

    Trace trace();

    /** Runs from empty logs to rest; throws {@link InvariantViolated}. */
    void runPhases();

    /** Runs to the end. */
    default SeedOutcome play() {
        Failure failure = null;
        QuietLog quiet = new QuietLog();
        try {
            runPhases();
            for (SimRegion region : world().regions()) {
                if (region.log().replayedHash() != region.log().stateHash()) {
                    throw new InvariantViolated("S15", "a second replica of " + region.name() + " has another state");
                }
            }
        } catch (InvariantViolated violation) {
            failure = new Failure(violation.invariant(), violation.detail(), trace().eventCount());
        } catch (InvariantBroken broken) {
            failure = new Failure("P7", String.valueOf(broken.getMessage()), trace().eventCount());
        } finally {
            quiet.restore();
        }
        if (failure != null) {
            world().tell("all", "violates " + failure.invariant() + ": " + failure.detail());
            failure = new Failure(failure.invariant(), failure.detail(), failure.atEvent(), world().steps(), "");
        }
        return new SeedOutcome(failure, trace().hash(), trace().eventCount(), world().nowNs(), world().coverage());
    }
}
