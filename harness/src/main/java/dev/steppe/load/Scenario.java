package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.node.Node;
import java.util.List;
import org.agrona.concurrent.NanoClock;

/**
 * What a profile does to a region, in rounds. Only the rounds count as operations; what keeps the region in the state
 * that the profile is about happens between them. Owned by the thread that owns the region.
 */
interface Scenario {
    /** Ids of the jobs that are not part of {@link LoadOptions#prefillPct} begin with this and a dash. */
    String PREFIX = "load";

    /** The fleet. */
    List<Node> nodes();

    /** What follows the submitted jobs; {@code recorder} must learn of each. */
    default JobTracker tracker(JobTracker recorder) {
        return recorder;
    }

    /** Brings a region with only its nodes into the state of the profile. */
    void prepare(LoadRegion region) throws OperatingFault;

    /** Adds what the next round will use up; {@code wantedCount} is that of the round. */
    void refill(LoadRegion region, int wantedCount) throws OperatingFault;

    /** Runs a round of about {@code wantedCount} operations, or fewer; returns how many. */
    int runRound(LoadRegion region, int wantedCount) throws OperatingFault;

    /** The scenario of the profile of {@code options}. */
    static Scenario of(LoadOptions options, NanoClock clock) {
        return switch (options.kind()) {
            case C1M, C2M, STEADY, SINGLE, DISPATCH -> new SubmissionScenario(options);
            case MIXED -> new MixedScenario(options, clock);
            case BACKLOG -> new BacklogScenario(options);
            case SERVICES -> new ServicesScenario(options);
        };
    }
}
