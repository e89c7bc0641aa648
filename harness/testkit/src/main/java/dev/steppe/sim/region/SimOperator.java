package dev.steppe.sim.region;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.RolloutVerb;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Operators and accidents: makes a {@link SimEvent} happen to a region, or a {@link NodeEvent} to a node. */
final class SimOperator {
    /** What an operator does when a release turns out to be broken. */
    private static final List<SimEvent> REACTIONS = List.of(SimEvent.SUBMIT, SimEvent.REVERT, SimEvent.ABORT_ROLLOUT);

    private static final long REACTION_MS = 2_000;
    private static final int REACTION_LOOKS_MAX = 15;
    /** Longer than the progress deadline. */
    private static final long OUTAGE_MS = 25_000;
    /** After which an approval is sent again; 0 = never. */
    private static final List<Long> REPETITIONS_MS = List.of(0L, 100L, 3_000L, 15_000L);

    private final RegionWorld world;
    private Runnable lastRequest = () -> {};
    private boolean isResting;
    private int releaseCount;
    private int localVersionCount;

    SimOperator(RegionWorld world) {
        this.world = world;
    }

    /** Submits a new release to {@code region}, for these regions; returns it. */
    String submit(SimRegion region, List<String> regions) {
        String release = "r" + ++releaseCount;
        submit(region, release, regions);
        return release;
    }

    /** Submits {@code release} to {@code region}. */
    void submit(SimRegion region, String release, List<String> regions) {
        world.tell(region.name(), "is given release " + release + " for " + String.join(", ", regions));
        submit(region, SimJobs.app(release, world.setting(), regions), RolloutOptions.NONE);
    }

    private void submit(SimRegion region, Job job, RolloutOptions options) {
        lastRequest = () -> submit(region, job, options);
        markInPartition(options.isRevert() ? RegionMark.REVERTED_IN_PARTITION : RegionMark.CORRECTED_IN_PARTITION);
        String release = SimJobs.release(job);
        long submitTimeMs = world.nowMs();
        GatewayMessage.Ask request = options.equals(RolloutOptions.NONE)
                ? new GatewayMessage.Submit(0, job, Command.ANY_INDEX, submitTimeMs)
                : new GatewayMessage.SubmitRolloutWith(
                        new GatewayMessage.SubmitRollout(0, job, new TreeMap<>(), options.isRevert(), submitTimeMs),
                        options);
        region.request(request, true, response -> {
            boolean isAccepted = response instanceof Accepted;
            if (isAccepted) {
                world.checker().stops().submitted(submitTimeMs);
            }
            if (isAccepted && options.isRevert()) {
                world.met(RegionMark.REVERT_ACCEPTED);
            }
            world.met(isAccepted ? RegionMark.SUBMISSION_ACCEPTED : RegionMark.SUBMISSION_REFUSED);
            world.tell(region.name(), "release " + release + ": " + response);
        });
    }

    void happen(SimEvent event, SimRegion region) {
        if (!event.name().startsWith("SUBMIT")) {
            world.tell(
                    region.name(),
                    "event: " + event.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        }
        switch (event) {
            case SUBMIT -> submit(region, world.setting().regions());
            case SUBMIT_WITHOUT -> submitWithout(region);
            case SUBMIT_EARLIER ->
                submit(
                        region,
                        "r" + Math.max(1, releaseCount - 1),
                        world.setting().regions());
            case SUBMIT_DEFERRING -> submitDeferring(region);
            case SUBMIT_BROKEN -> submitBroken(region);
            case SUBMIT_BEFORE_OUTAGE -> submitBeforeOutage(region);
            case SUBMIT_AT_ZERO -> submitAtZero(region);
            case SUBMIT_ON_BOTH_SIDES -> submitOnBothSides(region);
            case REVERT -> revert(region);
            case APPROVE -> approve(region);
            case REPEAT -> {
                world.met(RegionMark.REQUEST_REPEATED);
                lastRequest.run();
            }
            case HOLD_ROLLOUT -> command(region, "hold");
            case RESUME_ROLLOUT -> command(region, "resume");
            case RELEASE_ROLLOUT -> command(region, "release");
            case ABORT_ROLLOUT -> command(region, "abort");
            case UNBLOCK -> {
                world.checker().unblockRequested();
                request(region, new GatewayMessage.Steer(0, SimJobs.APP, RolloutVerb.UNBLOCK));
            }
            case FAIL -> request(region, new GatewayMessage.Steer(0, SimJobs.APP, RolloutVerb.FAIL));
            case PAUSE -> pause(region, true);
            case RESUME -> pause(region, false);
            case STOP -> propose(region, new Command.StopJob(SimJobs.APP));
            case STOP_EVERYWHERE -> stopEverywhere(region);
            case EVALUATE -> propose(region, new Command.EvaluateJob(SimJobs.APP, true));
            case DRAIN_NODE ->
                propose(region, new Command.DrainNodes(List.of(region.nodeIds().get(0)), DrainSpec.withoutDeadline()));
            case LOSE_NODE ->
                propose(
                        region,
                        new Command.SetNodeStatus(List.of(region.nodeIds().get(1)), NodeStatus.DOWN));
            case RETURN_NODES -> returnNodes(region);
            case SCALE -> scale(region);
            case LOSE_LEADER -> region.loseLeader();
            case LOSE_REGION -> region.goDown();
            case RETURN_REGION -> region.comeBack();
            case CUT_OFF -> world.cutOff(region, true);
            case RECONNECT -> world.cutOff(region, false);
        }
    }

    /** Submits a new version of one of the {@link LocalJobs}. */
    void submitLocal(SimRegion region, int index) {
        Job job = LocalJobs.job(index, ++localVersionCount);
        world.tell(region.name(), "is given a new version of " + job.key().id());
        request(region, new GatewayMessage.Submit(0, job, Command.ANY_INDEX, 0));
    }

    void happen(NodeEvent event, SimNode node) {
        switch (event) {
            case CUT -> node.cut();
            case KILL_AGENT -> node.killAgent("between two events");
            case REBOOT -> node.reboot();
            case DAMAGE_RECORDS -> node.damageRecords();
            case WIPE_RECORDS -> node.wipe(false);
            case WIPE_DIRECTORY -> node.wipe(true);
            case SET_DOWN -> {
                world.tell(node.name(), "is declared down");
                propose(
                        node.region(),
                        new Command.SetNodeStatus(List.of(node.declared().id()), NodeStatus.DOWN));
            }
            case SET_CLOCK -> node.setClock();
            case CRASH_TASK ->
                node.drawTask().ifPresent(task -> {
                    world.tell(node.name(), task + " crashes");
                    task.crash();
                });
            case RESTART_TASKS ->
                node.drawTask().ifPresent(task -> {
                    world.tell(node.name(), "is told to restart the allocation of " + task);
                    node.region().taskChecker().restarted(task.allocationId());
                    node.agent().restartTasks(task.allocationId());
                });
            case UPDATE_JOB -> submitLocal(node.region(), world.course().draw("updated job", LocalJobs.COUNT));
        }
    }

    private void stopEverywhere(SimRegion region) {
        long timeMs = world.nowMs();
        Command.DeregisterJob stop = new Command.DeregisterJob(SimJobs.APP, false, 0, false);
        region.request(new GatewayMessage.StopEverywhere(0, stop, timeMs), false, response -> {
            if (response instanceof Accepted) {
                world.checker().stops().recorded(region, timeMs);
                // The new release races with the delivery of the stop.
                if (world.course().happens("submission after a stop", 500)) {
                    submit(region, world.setting().regions());
                }
            }
        });
    }

    private void submitWithout(SimRegion left) {
        List<SimRegion> others =
                world.regions().stream().filter(region -> region != left).toList();
        if (!others.isEmpty()) {
            submit(others.get(0), others.stream().map(SimRegion::name).toList());
        }
    }

    private void submitDeferring(SimRegion deferred) {
        SimRegion receiver =
                world.regions().get((deferred.position() + 1) % world.regions().size());
        submitDeferring(receiver, List.of(deferred.name()));
    }

    private void submitDeferring(SimRegion receiver, List<String> deferred) {
        String release = "r" + ++releaseCount;
        world.tell(receiver.name(), "is given release " + release + ", deferring " + String.join(", ", deferred));
        submit(
                receiver,
                SimJobs.app(release, world.setting(), world.setting().regions()),
                RolloutOptions.builder().deferredRegions(deferred).build());
    }

    private void submitOnBothSides(SimRegion alone) {
        world.cutOff(alone, true);
        submitDeferring(alone);
        submitDeferring(
                alone,
                world.setting().regions().stream()
                        .filter(name -> !name.equals(alone.name()))
                        .toList());
    }

    private void revert(SimRegion region) {
        JobVersion stable = region.view().stableVersion(SimJobs.APP);
        Job submission = stable == null ? null : Interpolation.submissionOf(stable.spec());
        if (submission != null) {
            submit(region, submission, RolloutOptions.builder().revert(true).build());
        }
    }

    /** Names the region and its rollout, as monitoring would. */
    void approve(SimRegion region) {
        for (Deployment deployment : region.view().deploymentsOfJob(SimJobs.APP)) {
            RolloutMembership rollout = deployment.membership();
            if (rollout != null && rollout.stallByMs() == RolloutMembership.UNAPPROVED_MS) {
                TreeMap<String, String> arguments =
                        new TreeMap<>(Map.of("region", region.name(), "rollout", rollout.rolloutId()));
                GatewayMessage.Ask approval = new GatewayMessage.CommandRollout(0, SimJobs.APP, "release", arguments);
                request(region, approval);
                lastRequest = () -> {
                    markInPartition(RegionMark.APPROVAL_REPEATED_IN_PARTITION);
                    request(region, approval);
                };
                long repetitionMs = world.course().choose("repetition in ms in " + region.name(), 700, REPETITIONS_MS);
                if (repetitionMs > 0) {
                    world.after(repetitionMs, lastRequest);
                }
            }
        }
    }

    /** Submits a release whose checks fail in {@code region}, and acts again once it has started there. */
    private void submitBroken(SimRegion region) {
        String release = submit(region, world.setting().regions());
        world.fleet().breakRelease(region, release);
        when(
                () -> isCurrent(release, region),
                REACTION_LOOKS_MAX,
                () -> happen(
                        REACTIONS.get(world.course().draw("reaction in " + region.name(), REACTIONS.size())), region));
    }

    private void submitBeforeOutage(SimRegion region) {
        String release = submit(region, world.setting().regions());
        when(
                () -> region.runningTasks().stream()
                                .filter(task -> task.release().equals(release))
                                .count()
                        > 1,
                REACTION_LOOKS_MAX,
                () -> {
                    world.tell(region.name(), "new tasks hang for " + OUTAGE_MS + " ms");
                    world.fleet().breakStarts(region, world.nowMs() + OUTAGE_MS);
                    happen(SimEvent.ABORT_ROLLOUT, region);
                });
    }

    private void submitAtZero(SimRegion region) {
        scale(region, 0);
        when(
                () -> region.runningTasks().stream()
                        .allMatch(task -> task.release().isEmpty()),
                REACTION_LOOKS_MAX,
                () -> {
                    String release = submit(region, world.setting().regions());
                    world.fleet().breakRelease(region, release);
                    boolean awaitsEnd = world.course().draw("scaling after the rollout in " + region.name(), 2) == 0;
                    when(
                            () -> isCurrent(release, region) && !(awaitsEnd && isUnderWay(region)),
                            REACTION_LOOKS_MAX,
                            () -> scale(region, 2));
                });
    }

    private static boolean isCurrent(String release, SimRegion region) {
        JobVersion current = region.view().job(SimJobs.APP);
        return current != null && SimJobs.release(current.spec()).equals(release);
    }

    private static boolean isUnderWay(SimRegion region) {
        return region.view().deploymentsOfJob(SimJobs.APP).stream()
                .anyMatch(deployment -> !deployment.status().isTerminal());
    }

    /** Watches and approves until {@code isDue}, and then reacts. */
    private void when(BooleanSupplier isDue, int lookCount, Runnable reaction) {
        if (isResting) {
            return;
        }
        if (isDue.getAsBoolean()) {
            reaction.run();
        } else if (lookCount > 0) {
            world.regions().forEach(this::approve);
            world.after(REACTION_MS, () -> when(isDue, lookCount - 1, reaction));
        }
    }

    /** From now on operators begin nothing by themselves. */
    void rest() {
        isResting = true;
    }

    void returnNodes(SimRegion region) {
        List<String> nodes = region.nodeIds();
        propose(region, new Command.SetNodeStatus(nodes, NodeStatus.READY));
        propose(region, new Command.SetEligibility(nodes, NodeRow.Eligibility.ELIGIBLE));
    }

    private void scale(SimRegion region) {
        JobVersion current = region.view().job(SimJobs.APP);
        if (current != null) {
            scale(region, (current.spec().totalCount() + 1) % 4);
        }
    }

    private void scale(SimRegion region, int count) {
        world.tell(region.name(), "is scaled to " + count);
        propose(region, new Command.ScaleGroup(SimJobs.APP, "web", count, Command.ANY_INDEX, 0));
    }

    /** Pauses or resumes the newest deployment that is open. */
    private void pause(SimRegion region, boolean isPaused) {
        for (Deployment deployment : region.view().deploymentsOfJob(SimJobs.APP)) {
            if (!deployment.status().isTerminal()) {
                if (isPaused) {
                    markPaused(deployment.status());
                }
                propose(region, new Command.PauseDeployment(deployment.id(), isPaused));
            }
        }
    }

    private void markPaused(DeploymentStatus status) {
        switch (status) {
            case PENDING -> world.met(RegionMark.PAUSED_PENDING);
            case RUNNING -> world.met(RegionMark.PAUSED_RUNNING);
            case BLOCKED -> world.met(RegionMark.PAUSED_BLOCKED);
            default -> {}
        }
    }

    /** Resumes what is paused. */
    void resume(SimRegion region) {
        for (Deployment deployment : region.view().deploymentsOfJob(SimJobs.APP)) {
            if (deployment.isHeld() || deployment.status() == DeploymentStatus.PAUSED) {
                propose(region, new Command.PauseDeployment(deployment.id(), false));
            }
        }
    }

    private void command(SimRegion region, String verb) {
        lastRequest = () -> command(region, verb);
        if (verb.equals("release")) {
            world.checker().unblockRequested();
        } else if (verb.equals("abort")) {
            markInPartition(RegionMark.ABORTED_IN_PARTITION);
        }
        request(region, new GatewayMessage.CommandRollout(0, SimJobs.APP, verb, new TreeMap<>()));
    }

    private void markInPartition(RegionMark mark) {
        boolean isUnderWay = world.regions().stream().anyMatch(SimOperator::isUnderWay);
        if (isUnderWay && !isResting && world.regions().stream().anyMatch(world::isCut)) {
            world.met(mark);
        }
    }

    private static void propose(SimRegion region, Command command) {
        request(region, new Propose(0, command));
    }

    private static void request(SimRegion region, GatewayMessage.Ask request) {
        region.request(request, false, response -> {});
    }
}
