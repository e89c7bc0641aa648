package dev.steppe.sim.region;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutVerb;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** Operators and accidents: makes a {@link SimEvent} happen to a region, or a {@link NodeEvent} to a node. */
final class SimOperator {
    private final RegionWorld world;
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
        Job job = SimJobs.app(release, world.setting(), regions);
        world.tell(region.name(), "is given release " + release + " for " + String.join(", ", regions));
        long submitTimeMs = world.nowMs();
        region.request(new GatewayMessage.Submit(0, job, Command.ANY_INDEX, submitTimeMs), true, response -> {
            boolean isAccepted = response instanceof Accepted;
            if (isAccepted) {
                world.checker().stops().submitted(submitTimeMs);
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
            case HOLD_ROLLOUT -> command(region, "hold");
            case RESUME_ROLLOUT -> command(region, "resume");
            case RELEASE_ROLLOUT -> command(region, "release");
            case ABORT_ROLLOUT -> command(region, "abort");
            case UNBLOCK -> request(region, new GatewayMessage.Steer(0, SimJobs.APP, RolloutVerb.UNBLOCK));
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

    void returnNodes(SimRegion region) {
        List<String> nodes = region.nodeIds();
        propose(region, new Command.SetNodeStatus(nodes, NodeStatus.READY));
        propose(region, new Command.SetEligibility(nodes, NodeRow.Eligibility.ELIGIBLE));
    }

    private void scale(SimRegion region) {
        JobVersion current = region.view().job(SimJobs.APP);
        if (current != null) {
            int count = (current.spec().totalCount() + 1) % 4;
            propose(region, new Command.ScaleGroup(SimJobs.APP, "web", count, Command.ANY_INDEX, 0));
        }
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

    private static void command(SimRegion region, String verb) {
        request(region, new GatewayMessage.CommandRollout(0, SimJobs.APP, verb, new TreeMap<>()));
    }

    private static void propose(SimRegion region, Command command) {
        request(region, new Propose(0, command));
    }

    private static void request(SimRegion region, GatewayMessage.Ask request) {
        region.request(request, false, response -> {});
    }
}
