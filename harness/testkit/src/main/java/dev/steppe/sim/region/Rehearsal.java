package dev.steppe.sim.region;

import dev.steppe.base.OperatingFault;
import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.sim.Course;
import dev.steppe.sim.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rollout of one job in simulated regions, under named failures. Equal arguments have equal results. Used once, by
 * one thread.
 */
public final class Rehearsal {
    private static final String OLD = "r0";
    private static final String NEW = "r1";
    private static final long STALL_MS = 600_000;
    private static final long DAY_MS = 86_400_000;
    private static final long SETTLE_MS = 10_000;
    private static final long MARGIN_MS = 30_000;
    private static final int JITTER_SEEDS = 1_000_000;

    private final Job job;
    private final Multiregion multiregion;
    private final List<Planned> faults;
    private final RegionWorld world;
    private final RehearsalFleet fleet;
    private final Map<String, EnumMap<DeploymentStatus, Long>> firstSeen = new TreeMap<>();
    private final Map<String, Deployment> seen = new TreeMap<>();
    private final List<Event> events = new ArrayList<>();
    private final long restMs;
    private long version;
    private long startMs;
    private long changedMs;
    private String refusal = "";
    /** Whether version 1 rolls out. */
    private boolean isRehearsed;

    private BooleanSupplier isOverdue = () -> false;

    /** What goes wrong in a region. */
    public enum Fault {
        /** The new version is unhealthy there. */
        FAIL,
        /** It loses its connections with the others, for good. */
        CUT,
        /** Its leader is lost, and another server leads. */
        KILL_LEADER
    }

    /** A fault that happens as soon as the region has this status in the rollout. */
    public record Planned(Fault fault, String region, DeploymentStatus at) {}

    /**
     * Something that happened.
     *
     * @param atMs simulated time since the submission
     * @param event a transition ({@code engine/docs/measure/demo.md#rehearse}), or a fault in lower case
     * @param status after a transition; null for a fault
     */
    public record Event(
            long atMs,
            String region,
            String event,
            String detail,
            @Nullable DeploymentStatus status) {
        Event(long atMs, String region, String fault, String detail) {
            this(atMs, region, fault, detail, null);
        }
    }

    /**
     * What a region came to.
     *
     * @param deployment its part in the rollout
     * @param current what runs now
     * @param revert the deployment of its rollback; null if there is none
     * @param firstSeen when it had each status, in simulated milliseconds since the submission
     */
    public record Part(
            String region,
            Deployment deployment,
            JobVersion current,
            @Nullable Deployment revert,
            Map<DeploymentStatus, Long> firstSeen) {}

    /**
     * What became of the regions.
     *
     * @param elapsedMs simulated time from the submission until nothing moved any more
     */
    public record Result(long elapsedMs, List<Part> parts, List<Event> events) {
        /** {@code successful} in all regions, {@code held} if some have not ended, or else {@code failed}. */
        public String outcome() {
            List<DeploymentStatus> statuses =
                    parts.stream().map(part -> part.deployment().status()).toList();
            boolean isSuccessful = statuses.stream().allMatch(DeploymentStatus.SUCCESSFUL::equals);
            boolean isOver = statuses.stream().allMatch(DeploymentStatus::isTerminal);
            return isSuccessful ? "successful" : isOver ? "failed" : "held";
        }
    }

    /**
     * A rehearsal of {@code job}, which names its regions.
     *
     * @param nodes of each region, by name
     * @param seed varies how long messages take
     */
    public Rehearsal(Job job, SortedMap<String, List<Node>> nodes, List<Planned> faults, long seed) {
        this.faults = new ArrayList<>(faults);
        this.job = job.withKey(SimJobs.APP);
        if (job.multiregion() == null) {
            throw new IllegalArgumentException("job " + job.key() + " names no regions");
        }
        multiregion = job.multiregion();
        Setting setting = new Setting(
                multiregion.regionNames(),
                Collections.nCopies(multiregion.regions().size(), 0),
                multiregion.strategy(),
                false,
                1 + (int) Math.floorMod(seed, (long) JITTER_SEEDS),
                0,
                0,
                STALL_MS,
                true,
                false,
                SimJobs.Policies.CALM);
        fleet = new RehearsalFleet(job, nodes);
        world = new RegionWorld(Course.of(List.of()), Rates.NONE, setting, new Trace(null), SimPlugin.OWN, fleet);
        restMs = restMs(job, multiregion);
    }

    /** So long nothing may move although something will: the longest duration of the job. */
    private static long restMs(Job job, Multiregion multiregion) {
        long longestMs = Math.max(STALL_MS, multiregion.strategy().bakeMs());
        for (TaskGroup group : job.groups()) {
            Update update = group.update();
            longestMs = Math.max(longestMs, Math.max(update.progressDeadlineMs(), update.minHealthyTimeMs()));
        }
        return longestMs + MARGIN_MS;
    }

    /**
     * Rolls out version 0, then version 1 with the faults; a fault states why that was not possible. The simulated
     * servers and clients log on the calling thread.
     *
     * @param newIsOverdue is polled, and ends the rehearsal with a fault
     */
    public Result run(BooleanSupplier newIsOverdue) throws OperatingFault {
        isOverdue = newIsOverdue;
        try {
            world.regions().forEach(SimRegion::start);
            world.run(SETTLE_MS, () -> false);
            rollOut(SimJobs.rehearsed(job, OLD).withMultiregion(atOnce(multiregion)));
            if (!seen.values().stream().allMatch(deployment -> deployment.status() == DeploymentStatus.SUCCESSFUL)) {
                throw new OperatingFault("version 0 does not become healthy everywhere, it ends "
                        + seen.values().iterator().next().status().text()
                        + ": give the regions more nodes, or the job less to ask for");
            }
            seen.clear();
            firstSeen.clear();
            events.clear();
            isRehearsed = true;
            rollOut(SimJobs.rehearsed(job, NEW));
        } catch (InvariantViolated violation) {
            throw new OperatingFault(
                    "the rollout breaks rule " + violation.invariant() + ", which is a fault of Steppe: "
                            + violation.detail(),
                    violation);
        }
        return new Result(changedMs - startMs, parts(), List.copyOf(events));
    }

    /** The same regions without order and approvals, as version 0 only has to be there. */
    private static Multiregion atOnce(Multiregion multiregion) {
        return new Multiregion(RolloutStrategy.of(0, OnFailure.DEFAULT), multiregion.regions());
    }

    private void rollOut(Job submission) throws OperatingFault {
        version = -1;
        startMs = world.nowMs();
        changedMs = startMs;
        world.regions()
                .get(0)
                .request(new GatewayMessage.Submit(0, submission, Command.ANY_INDEX, 0), true, response -> {
                    if (response instanceof GatewayMessage.Accepted accepted) {
                        version = accepted.version();
                    } else {
                        refusal = response instanceof GatewayMessage.Refused refused
                                ? refused.sentence()
                                : response.toString();
                    }
                });
        boolean hasEnded = world.run(DAY_MS, this::hasEnded);
        if (!refusal.isEmpty()) {
            throw new OperatingFault("the job was not accepted: " + refusal);
        }
        if (isOverdue.getAsBoolean()) {
            throw new OperatingFault("the rehearsal takes too long: use steppe rehearse on your own machine");
        }
        if (!hasEnded || seen.size() < world.regions().size()) {
            throw new OperatingFault("the rollout did not come to an end within a simulated day");
        }
    }

    /** Called whenever time has passed: records what has changed, and lets the planned faults happen. */
    private boolean hasEnded() {
        if (!refusal.isEmpty() || isOverdue.getAsBoolean()) {
            return true;
        }
        boolean isOpen = seen.size() < world.regions().size();
        for (SimRegion region : world.regions()) {
            Deployment now = part(region);
            Deployment before = now == null ? null : seen.put(region.name(), now);
            if (now != null && !now.equals(before)) {
                changedMs = world.nowMs();
                changed(region, before, now);
            }
            boolean[] isMoving = new boolean[1];
            region.view().forEachOpenDeployment(deployment -> isMoving[0] = true);
            isOpen |= isMoving[0];
        }
        return world.nowMs() - changedMs > (isOpen ? restMs : SETTLE_MS);
    }

    /** The region's part in the rollout under way; its first one begins the rollout. */
    private @Nullable Deployment part(SimRegion region) {
        Deployment newest = null;
        for (Deployment deployment : region.view().deploymentsOfJob(SimJobs.APP)) {
            boolean isOfRelease = deployment.membership() != null
                    && isRehearsed == deployment.version().jobVersion() > 0;
            newest = isOfRelease ? deployment : newest;
        }
        return newest;
    }

    private void changed(SimRegion region, @Nullable Deployment before, Deployment now) {
        DeploymentStatus from = before == null ? null : before.status();
        if (from == now.status()) {
            return;
        }
        long atMs = world.nowMs() - startMs;
        firstSeen
                .computeIfAbsent(region.name(), name -> new EnumMap<>(DeploymentStatus.class))
                .putIfAbsent(now.status(), atMs);
        String detail =
                now.description().isEmpty() ? now.status().text() : now.status().text() + ": " + now.description();
        events.add(new Event(atMs, region.name(), transition(from, now.status()), detail, now.status()));
        if (!isRehearsed) {
            return;
        }
        for (Planned planned : List.copyOf(faults)) {
            if (planned.region().equals(region.name()) && planned.at() == now.status()) {
                faults.remove(planned);
                happen(planned.fault(), region, atMs);
            }
        }
    }

    private void happen(Fault fault, SimRegion region, long atMs) {
        switch (fault) {
            case FAIL -> {
                fleet.fail(region, NEW);
                events.add(new Event(atMs, region.name(), "fail", "the new version is unhealthy here"));
            }
            case CUT -> {
                world.cutOff(region, true);
                events.add(new Event(atMs, region.name(), "cut", "the region loses its connections with the others"));
            }
            case KILL_LEADER -> {
                region.loseLeader();
                events.add(new Event(atMs, region.name(), "kill-leader", "the leader is lost"));
            }
        }
    }

    private static String transition(@Nullable DeploymentStatus from, DeploymentStatus to) {
        return switch (to) {
            case PENDING -> "T1";
            case RUNNING -> "T2";
            case BLOCKED -> "T3";
            case UNBLOCKING -> "T4";
            case SUCCESSFUL -> from == DeploymentStatus.UNBLOCKING ? "T5" : "T5f";
            case FAILED -> from == DeploymentStatus.UNBLOCKING ? "T8" : "T6";
            case CANCELLED -> "T7";
            case PAUSED -> "T9";
        };
    }

    private List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        for (SimRegion region : world.regions()) {
            JobVersion current = region.view().job(SimJobs.APP);
            Deployment deployment = seen.get(region.name());
            if (current == null || deployment == null) {
                throw new IllegalStateException("region " + region.name() + " has lost the job");
            }
            Deployment revert = null;
            for (Deployment candidate : region.view().deploymentsOfJob(SimJobs.APP)) {
                boolean isLater = candidate.version().jobVersion() > version && candidate.membership() == null;
                revert = isLater ? candidate : revert;
            }
            parts.add(new Part(
                    region.name(),
                    deployment,
                    current,
                    revert,
                    firstSeen.getOrDefault(region.name(), new EnumMap<>(DeploymentStatus.class))));
        }
        return parts;
    }
}
