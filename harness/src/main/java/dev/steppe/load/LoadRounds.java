package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.meter.ProcessorMeter;
import dev.steppe.meter.Usage;
import dev.steppe.server.ServerWorld;
import org.jspecify.annotations.Nullable;

/** A region in the state of a profile, whose rounds the caller runs one by one. Owned by one thread. */
public final class LoadRounds implements AutoCloseable {
    private final LoadOptions options;
    private final Scenario scenario;
    private final LoadRegion region;

    private LoadRounds(LoadOptions options, Scenario scenario, LoadRegion region) {
        this.options = options;
        this.scenario = scenario;
        this.region = region;
    }

    /** Starts the servers and prepares the region; {@link LoadOptions#jobs} is not used. */
    public static LoadRounds open(LoadOptions options, ServerWorld world) throws OperatingFault {
        return open(options, world, new StageRecorder(), () -> {});
    }

    /** The same; {@code poll} is called often while the calling thread waits. */
    static LoadRounds open(LoadOptions options, ServerWorld world, StageRecorder recorder, Runnable poll)
            throws OperatingFault {
        Scenario scenario = Scenario.of(options, world.clock());
        LoadRegion region = new LoadRegion(options, world, recorder, poll);
        try {
            region.connect(scenario.nodes(), scenario.tracker(recorder));
            scenario.prepare(region);
            if (options.clients() == LoadOptions.Clients.RUNNING) {
                region.runAllocations();
            }
            return new LoadRounds(options, scenario, region);
        } catch (OperatingFault | RuntimeException fault) {
            region.close();
            throw fault;
        }
    }

    LoadRegion region() {
        return region;
    }

    /** Null unless the profile is {@code mixed}. */
    @Nullable
    MixedOutcome mixed() {
        return scenario instanceof MixedScenario mixed ? mixed.outcome() : null;
    }

    /** Must precede each {@link #run}, with the same count. */
    public void refill(int wantedCount) throws OperatingFault {
        scenario.refill(region, wantedCount);
    }

    /**
     * Runs one round, and returns what it cost: {@code wantedCount} jobs that are submitted, at most 100 that end, or
     * the health reports of one service.
     */
    public Operations run(int wantedCount) throws OperatingFault {
        int leaderId = region.leader().status().memberId();
        ProcessorMeter.Sample start = ProcessorMeter.OWN.sample();
        Usage invoked = region.invokedUsage();
        long startIndex = region.view().index();
        long startNs = region.nowNs();
        int count = scenario.runRound(region, wantedCount);
        long elapsedNs = region.nowNs() - startNs;
        long logEntries = region.view().index() - startIndex;
        if (count == 0 || logEntries == 0) {
            throw new OperatingFault("profile " + options.profile() + " measured nothing: the leader applied no entry");
        }
        ProcessorMeter.Sample used = ProcessorMeter.OWN.sample().since(start);
        Usage ofApi = ThreadRole.API.usage(used, leaderId);
        Usage ofLeader = ThreadRole.LEADER
                .usage(used, leaderId)
                .plus(region.invokedUsage().since(invoked));
        return new Operations(options.kind().operation(), count, elapsedNs, logEntries, ofLeader, ofApi);
    }

    @Override
    public void close() {
        region.close();
    }
}
