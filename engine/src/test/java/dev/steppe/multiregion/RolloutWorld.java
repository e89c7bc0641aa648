package dev.steppe.multiregion;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.FederationState;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RegionMessageCodec;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.agrona.ExpandableArrayBuffer;

/**
 * A deterministic simulation of regions: everything in flight (messages, proposals, reads, work) is in one bag, and a
 * seed draws what happens next. There are no threads; time advances when nothing else is left, and sometimes earlier.
 * Every safety invariant is checked after every entry.
 */
final class RolloutWorld {
    /** The rates of faults. */
    record Weather(int lossPercent, int duplicatePercent, int leaderChangePerMille) {
        static final Weather FAIR = new Weather(0, 0, 0);
    }

    private static final int STEPS_MAX_COUNT = 200_000;

    final WorldChecks checks;
    final TreeMap<Long, Effect> responses = new TreeMap<>();
    /** Of the global token with which operators act; empty for none. */
    String tokenHash = "";

    /** Messages that regions have sent to each other, lost ones included. */
    int sentCount;

    private final TreeMap<String, WorldRegion> regions = new TreeMap<>();
    private final List<Runnable> bag = new ArrayList<>();
    private final RegionMessageCodec codec = new RegionMessageCodec();
    private final ExpandableArrayBuffer wire = new ExpandableArrayBuffer();
    private final Random random;
    private Weather weather = Weather.FAIR;
    private long nowMs = 10_000;
    private long lastClientToken;

    RolloutWorld(long seed, List<String> names) {
        this(seed, names, WatcherSettings.DEFAULT);
    }

    RolloutWorld(long seed, List<String> names, WatcherSettings settings) {
        random = new Random(seed);
        for (int i = 0; i < names.size(); i++) {
            regions.put(names.get(i), new WorldRegion(names.get(i), i, names, settings));
        }
        checks = new WorldChecks(regions.values());
        for (WorldRegion region : regions.values()) {
            lead(region, 1);
        }
    }

    WorldRegion region(String name) {
        return regions.get(name);
    }

    Collection<WorldRegion> regions() {
        return regions.values();
    }

    long nowMs() {
        return nowMs;
    }

    void weather(Weather newWeather) {
        weather = newWeather;
    }

    /** Regions whose messages, in and out, are lost while they are in this list. */
    final List<String> cutOff = new ArrayList<>();

    private long timeIn(WorldRegion region) {
        return nowMs + region.clockOffsetMs;
    }

    /** Submits to the leader of {@code name}; {@link #responses} will have the response under the returned token. */
    long submit(String name, Job job) {
        return submit(name, job, RolloutOptions.NONE);
    }

    long submit(String name, Job job, RolloutOptions options) {
        WorldRegion region = region(name);
        long token = ++lastClientToken;
        if (region.leader == null) {
            responses.put(token, new Effect.Unknown(token, "no leader"));
            return token;
        }
        region.leader.federation.submit(
                token,
                new FederationState.Submission(
                        job, nowMs, Collections.emptySortedMap(), options.isRevert(), Opaque.NONE, tokenHash, options),
                region.leader.output);
        carryOut(region, region.leader);
        return token;
    }

    /** An operator's command for the newest rollout of the job; {@link #responses} will have the response. */
    long command(String name, String verb, SortedMap<String, String> arguments) {
        WorldRegion region = region(name);
        long token = ++lastClientToken;
        region.leader.federation.command(
                token,
                new FederationState.OperatorRequest(WorldJobs.APP, verb, arguments, tokenHash),
                region.leader.output);
        carryOut(region, region.leader);
        return token;
    }

    /** Records a stop in all regions at the leader of {@code name}, whose wall clock is off by {@code skewMs}. */
    void stopEverywhere(String name, boolean purge, long skewMs) {
        WorldRegion region = region(name);
        Command.DeregisterJob stop = new Command.DeregisterJob(WorldJobs.APP, purge, 0, false);
        apply(region, region.leader.federation.globalStop(stop, nowMs + skewMs, tokenHash, region.view()), region.term);
        region.leader.federation.stopRecorded(WorldJobs.APP, region.view());
        nowMs++;
    }

    /** Makes {@code name} enforce ACLs, if it has any. */
    void enforceAcls(String name) {
        FederationState.Acls acls = new FederationState.Acls(view -> AclTables.marker(view) != null, this::nowMs);
        region(name).servers.forEach(server -> server.federation.use(acls));
    }

    /** Applies {@code command} in {@code name} at once. */
    void apply(String name, Command command) {
        apply(region(name), command, region(name).term);
    }

    /** Runs steps until {@code durationMs} have passed. */
    void runFor(long durationMs) {
        long untilMs = nowMs + durationMs;
        runUntil("waited", () -> nowMs >= untilMs);
    }

    /** Proposes {@code command} in {@code name}, as an operator or a leader task would. */
    void propose(String name, Command command) {
        WorldRegion region = region(name);
        long term = region.term;
        bag.add(() -> apply(region, command, term));
    }

    /** Runs steps until {@code isReached}; fails if that takes too long. */
    void runUntil(String what, BooleanSupplier isReached) {
        for (int step = 0; step < STEPS_MAX_COUNT; step++) {
            if (isReached.getAsBoolean()) {
                return;
            }
            step();
        }
        StringBuilder report = new StringBuilder();
        for (WorldRegion region : regions.values()) {
            report.append(region.name).append(": ");
            region.view()
                    .deploymentsOfJob(WorldJobs.APP)
                    .forEach(deployment -> report.append("\n    v")
                            .append(deployment.version().jobVersion())
                            .append(' ')
                            .append(
                                    deployment.membership() == null
                                            ? "alone"
                                            : deployment.membership().rolloutId())
                            .append(' ')
                            .append(deployment.status())
                            .append(' ')
                            .append(deployment.description())
                            .append(' ')
                            .append(deployment.groups()));
            report.append('\n');
        }
        throw new AssertionError("never " + what + " at " + nowMs + " ms\n" + report);
    }

    /** Runs steps until no region has an open deployment and {@code token} is answered. */
    void settle() {
        runUntil("settled", this::isSettled);
    }

    boolean isSettled() {
        return bag.isEmpty() && regions.values().stream().allMatch(this::isAtRest);
    }

    /** Whether the region has no open deployment, or one that only an operator can move. */
    private boolean isAtRest(WorldRegion region) {
        boolean[] isAtRest = {true};
        region.view().forEachOpenDeployment(deployment -> isAtRest[0] &= isLeftToOperator(deployment));
        return isAtRest[0];
    }

    /** Whether it is complete, does not fail by the stall time, and a region has failed that it does not fail with. */
    private boolean isLeftToOperator(Deployment deployment) {
        RolloutMembership rollout = deployment.membership();
        if (rollout == null
                || deployment.status() != DeploymentStatus.BLOCKED
                || rollout.failsStalled(DeploymentStatus.BLOCKED)) {
            return false;
        }
        boolean isAnyFailed = false;
        for (int i = 0; i < rollout.regions().size(); i++) {
            Deployment other = region(rollout.regions().get(i)).part(rollout.rolloutId());
            if (other != null && other.status() == DeploymentStatus.FAILED) {
                isAnyFailed = true;
                if (FailurePolicy.reaches(rollout.onFailure(), i, rollout.position())) {
                    return false;
                }
            }
        }
        return isAnyFailed;
    }

    /** Executes one random step. */
    void step() {
        for (WorldRegion region : regions.values()) {
            offerWork(region);
        }
        if (random.nextInt(1000) < weather.leaderChangePerMille()) {
            List<WorldRegion> all = new ArrayList<>(regions.values());
            loseLeader(all.get(random.nextInt(all.size())));
        }
        boolean isIdle = bag.isEmpty();
        if (isIdle || random.nextInt(200) == 0) {
            pass(isIdle);
        } else {
            int drawn = random.nextInt(bag.size());
            Runnable last = bag.remove(bag.size() - 1);
            Runnable action = drawn == bag.size() ? last : bag.set(drawn, last);
            action.run();
        }
    }

    private void offerWork(WorldRegion region) {
        if (region.isOffered || region.isWorkDue || region.leader == null) {
            return;
        }
        region.isOffered = !region.worker.isOnHold;
        if (region.worker.next(region.view(), region.term) != null) {
            region.isWorkDue = true;
            bag.add(() -> {
                region.isWorkDue = false;
                region.isOffered = false;
                Command due = region.leader == null ? null : region.worker.next(region.view(), region.term);
                if (due != null) {
                    work(region, due);
                }
            });
        }
    }

    /** The worker reads the state to which its entry applies: none of its plans may be refused. */
    private void work(WorldRegion region, Command due) {
        CommandOutcome outcome = apply(region, due, region.term);
        if (outcome instanceof CommandOutcome.PlansJudged judged) {
            CommandOutcome.PlanOutcome plan = judged.plans().get(0);
            if (!plan.isFull()) {
                throw new AssertionError("the worker of " + region.name + " planned in vain: " + plan.refusal());
            }
        }
    }

    /** Advances the time: to the next deadline if nothing else is left, else by a little. */
    private void pass(boolean toDeadline) {
        long nextMs = nowMs + 1 + random.nextInt(300);
        if (toDeadline) {
            nextMs = Long.MAX_VALUE;
            for (WorldRegion region : regions.values()) {
                nextMs = Math.min(nextMs, deadlineMs(region));
            }
            nextMs = nextMs == Long.MAX_VALUE ? nowMs + 1_000 : Math.max(nextMs, nowMs + 1);
        }
        nowMs = nextMs;
        for (WorldRegion region : regions.values()) {
            WorldRegion.Server leader = region.leader;
            if (leader != null && deadlineMs(region) <= nowMs) {
                leader.federation.onTime(timeIn(region), leader.output);
                leader.deployments.onTime(timeIn(region), command -> proposeAsLeader(region, command));
                carryOut(region, leader);
            }
        }
    }

    private long deadlineMs(WorldRegion region) {
        WorldRegion.Server leader = region.leader;
        if (leader == null) {
            return Long.MAX_VALUE;
        }
        long watcherMs = region.isWatcherSilent ? Long.MAX_VALUE : leader.driver.nextDeadlineMs();
        long dueMs =
                Math.min(leader.federation.nextDeadlineMs(), Math.min(watcherMs, leader.deployments.nextDeadlineMs()));
        return dueMs == Long.MAX_VALUE ? dueMs : dueMs - region.clockOffsetMs;
    }

    /** The leader fails, and the other server leads after a while, in a new term. */
    void loseLeader(WorldRegion region) {
        WorldRegion.Server old = region.leader;
        if (old == null) {
            return;
        }
        region.leader = null;
        old.federation.stop(old.output);
        old.driver.stop(old.output);
        old.deployments.stop();
        carryOut(region, old);
        bag.add(() -> lead(region, old.memberId == 1 ? 2 : 1));
    }

    /** The same, and nothing that is in flight anywhere arrives. */
    void loseLeaderAndMessages(WorldRegion region) {
        bag.clear();
        regions.values().forEach(other -> other.isWorkDue = false);
        loseLeader(region);
    }

    /** Stops the watcher of a region; requests are still answered there, and its worker continues. */
    void silenceWatcher(WorldRegion region) {
        region.isWatcherSilent = true;
    }

    private void lead(WorldRegion region, int memberId) {
        WorldRegion.Server server = region.server(memberId);
        region.term++;
        region.leader = server;
        region.servers.forEach(peer -> peer.federation.leaderIs(memberId));
        server.driver.start(region.name, region.term, timeIn(region), server.output);
        server.federation.start(region.term, region.view(), server.output);
        server.deployments.start(region.view(), timeIn(region), command -> proposeAsLeader(region, command));
        carryOut(region, server);
    }

    private void proposeAsLeader(WorldRegion region, Command command) {
        propose(region.name, command);
    }

    private void carryOut(WorldRegion region, WorldRegion.Server server) {
        if (region.isWatcherSilent) {
            while (server.output.pollEvent() != null) {
                region.silencedCount++;
            }
        } else {
            server.driver.pump(timeIn(region), server.output);
        }
        List<Effect> requests = new ArrayList<>();
        server.output.drain(requests::add);
        long term = region.term;
        for (Effect effect : requests) {
            if (effect instanceof Effect.Send send) {
                send(region, server, send);
            } else if (effect instanceof Effect.ReadBarrier read) {
                bag.add(() -> onLeader(
                        region,
                        server,
                        term,
                        () -> server.federation.readable(read.token(), region.view(), timeIn(region), server.output)));
            } else if (effect instanceof Effect.Propose propose) {
                bag.add(() -> decide(region, server, term, propose));
            } else if (effect instanceof Effect.Registered volume) {
                responses.put(volume.clientToken(), volume);
            } else if (effect instanceof Effect.Refused refused) {
                responses.put(refused.clientToken(), refused);
            } else if (effect instanceof Effect.Denied denied) {
                responses.put(denied.clientToken(), denied);
            } else if (effect instanceof Effect.Reported reported) {
                responses.put(reported.clientToken(), reported);
            } else if (effect instanceof Effect.Unknown unknown) {
                responses.put(unknown.clientToken(), unknown);
            }
        }
    }

    /** An entry of a failed leader may still be committed; its outcome is then dropped. */
    private void decide(WorldRegion region, WorldRegion.Server server, long term, Effect.Propose propose) {
        if (region.term != term && random.nextBoolean()) {
            return;
        }
        CommandOutcome outcome = apply(region, propose.command(), term);
        StateView view = region.view();
        bag.add(() -> onLeader(
                region,
                server,
                term,
                () -> server.federation.decided(propose.token(), outcome, view, timeIn(region), server.output)));
    }

    private CommandOutcome apply(WorldRegion region, Command command, long term) {
        StateView before = region.view();
        CommandOutcome outcome = region.log.apply(command, term, timeIn(region));
        region.isOffered = false;
        checks.check(region, before, command);
        bag.add(() -> {
            WorldRegion.Server leader = region.leader;
            if (leader != null) {
                leader.federation.published(region.view(), leader.output);
                leader.deployments.published(
                        region.view(), timeIn(region), proposed -> proposeAsLeader(region, proposed));
                carryOut(region, leader);
            }
        });
        return outcome;
    }

    private void onLeader(WorldRegion region, WorldRegion.Server server, long term, Runnable action) {
        if (region.leader == server && region.term == term) {
            action.run();
            carryOut(region, server);
        }
    }

    private void send(WorldRegion from, WorldRegion.Server server, Effect.Send send) {
        sentCount++;
        int copies = random.nextInt(100) < weather.duplicatePercent() ? 2 : 1;
        boolean isLost = random.nextInt(100) < weather.lossPercent()
                || cutOff.contains(from.name)
                || cutOff.contains(send.region());
        if (isLost) {
            return;
        }
        RegionMessage message = throughTheWire(send.message());
        WorldRegion to = region(send.region());
        WorldRegion.Server receiver = to.server(send.memberId());
        for (int i = 0; i < copies; i++) {
            bag.add(() -> {
                receiver.federation.received(from.name, server.memberId, message, timeIn(to), receiver.output);
                carryOut(to, receiver);
            });
        }
    }

    private RegionMessage throughTheWire(RegionMessage message) {
        try {
            int lengthBytes = codec.encode(message, wire, 0);
            return codec.decode(wire, 0, lengthBytes);
        } catch (dev.steppe.codec.MalformedBytes e) {
            throw new AssertionError(e);
        }
    }

    /** The rollout in the response for {@code token}. */
    String rolloutOf(long token) {
        if (responses.get(token) instanceof Effect.Registered registered) {
            return registered.rolloutId();
        }
        throw new AssertionError("not registered: " + responses.get(token));
    }

    /** Status of the rollout in each region, in the order of {@code names}. */
    List<DeploymentStatus> statuses(String rolloutId, List<String> names) {
        return names.stream()
                .map(name -> region(name).part(rolloutId))
                .map(part -> part == null ? null : part.status())
                .toList();
    }

    Deployment part(String name, String rolloutId) {
        return region(name).part(rolloutId);
    }
}
