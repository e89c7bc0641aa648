package dev.steppe.demo;

import dev.steppe.agent.dev.FederationApi;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.cluster.SimulatedFleet;
import dev.steppe.cluster.SimulatedFleet.Behaviour;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.OnFailure;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;

/** Runs one demo. Owned by the calling thread; the servers use their own threads. */
public final class DemoRun {
    private static final long TIMEOUT_MS = 120_000;
    private static final long POLL_NS = 2_000_000;
    private static final long SYNC_MS = 20;
    private static final long BEAT_MS = 2_000;
    private static final long HEARTBEAT_MS = 20_000;
    private static final double UNWATCHED_SPEED = 20;

    private final DemoOptions options;
    private final DemoJob job;
    private final OnFailure onFailure;
    private final ServerWorld world;
    private final RolloutTimeline timeline;
    private final List<DemoReport.Rollout> rollouts = new ArrayList<>();

    /** {@code narrator} receives a line for each change of state, on threads of the servers. */
    public DemoRun(DemoOptions options, Job job, ServerWorld world, Consumer<String> narrator) {
        this.options = options;
        this.job = new DemoJob(job, options);
        Job first = this.job.first();
        this.onFailure = first.multiregion() == null
                ? OnFailure.DEFAULT
                : first.multiregion().onFailure();
        this.world = world;
        this.timeline = new RolloutTimeline(job.key(), world.clock(), narrator);
    }

    /** Why the demo could not detect the end of a rollout of {@code job}; empty if it can. */
    public static Optional<String> hindrance(Job job) {
        return DemoJob.hindrance(job);
    }

    /** Watches the regions through their HTTP API. */
    public interface Audience {
        /** Blocks for as long as the regions shall run. {@code address} has no path. */
        void watch(String address) throws InterruptedException;
    }

    /** What happens while the regions and their machines run. */
    private interface Steps {
        void run(GatewayClient operator, AgentHost machines) throws OperatingFault;
    }

    /** Runs the demo; a fault names the step that did not complete. */
    public DemoReport run() throws OperatingFault {
        try (Federation federation = Federation.start(config(), world, timeline::onView)) {
            withMachines(federation, (operator, machines) -> {
                roll(federation, operator, machines, 0, job.first());
                roll(federation, operator, machines, 1, job.second());
            });
            return new DemoReportBuilder(options, timeline, federation).report(rollouts);
        }
    }

    /** Deploys version 0 quickly, submits version 1, and leaves its rollout to the audience. */
    public void show(int httpPort, Audience audience) throws OperatingFault {
        try (Federation federation = Federation.start(config(), world, timeline::onView)) {
            withMachines(federation, (operator, machines) -> {
                try (FederationApi api = new FederationApi(federation, config(), world, httpPort)) {
                    roll(
                            federation,
                            operator,
                            machines,
                            0,
                            job.atLeastAt(UNWATCHED_SPEED).first());
                    begin(operator, machines, 1, job.second());
                    audience.watch(api.address());
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                }
            });
        }
    }

    private FederationConfig config() {
        return new FederationConfig(
                options.regions(),
                options.servers(),
                options.directory(),
                RaftConfig.Timing.DEFAULT,
                new ServerConfig.Work(ThreadLayout.SHARED, IdleChoice.BACK_OFF, 1, HEARTBEAT_MS),
                new TreeMap<>());
    }

    private void withMachines(Federation federation, Steps steps) throws OperatingFault {
        List<Agent> agents = new ArrayList<>();
        List<SimulatedFleet> fleets = new ArrayList<>();
        GatewayClient operator = federation.client(options.regions().get(0), "operator", TIMEOUT_MS);
        agents.add(operator);
        for (String region : options.regions()) {
            GatewayClient client = federation.client(region, "machines-" + region, TIMEOUT_MS);
            agents.add(client);
            fleets.add(machines(client, region));
        }
        agents.addAll(fleets);
        try (AgentHost machines =
                AgentHost.start("machines", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), agents)) {
            await(
                    () -> fleets.stream().allMatch(SimulatedFleet::isRegistered),
                    machines,
                    "the machines of every region to register");
            steps.run(operator, machines);
        }
    }

    private SimulatedFleet machines(GatewayClient client, String region) {
        boolean isFailing = options.failing().filter(region::equals).isPresent();
        return new SimulatedFleet(
                client,
                region,
                DemoNodes.of(job.first(), region, options.nodes()),
                new SimulatedFleet.Pace(SYNC_MS, BEAT_MS),
                world,
                assignment -> isFailing && assignment.specVersion() == 1 ? Behaviour.IS_UNHEALTHY : Behaviour.RUNS);
    }

    private void roll(Federation federation, GatewayClient operator, AgentHost machines, long version, Job spec)
            throws OperatingFault {
        long submitMs = begin(operator, machines, version, spec);
        RolloutEnd end = new RolloutEnd(timeline, options.regions(), onFailure, version);
        await(end::isReached, machines, "version " + version + " to come to rest in every region");
        rollouts.add(new DemoReportBuilder(options, timeline, federation).rollout(version, submitMs, end.outcome()));
        if (version == 0 && !end.outcome().equals("successful")) {
            throw new OperatingFault("version 0 did not become healthy everywhere, it ended " + end.outcome()
                    + ": give the regions more nodes, or the job less to ask for");
        }
    }

    /** Returns the time until the submission was accepted. */
    private long begin(GatewayClient operator, AgentHost machines, long version, Job spec) throws OperatingFault {
        timeline.begin(version);
        long startNs = world.clock().nanoTime();
        Answer response = submit(operator, machines, spec);
        long submitMs = TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - startNs);
        if (!(response instanceof GatewayMessage.Accepted accepted) || accepted.version() != version) {
            throw new OperatingFault("version " + version + " of the job was not accepted: " + message(response));
        }
        return submitMs;
    }

    private Answer submit(GatewayClient operator, AgentHost machines, Job spec) throws OperatingFault {
        CompletableFuture<Answer> response = new CompletableFuture<>();
        long submitTimeMs = world.wallClock().time();
        boolean posted = operator.post(() -> operator.request(
                requestId -> new GatewayMessage.Submit(requestId, spec, Command.ANY_INDEX, submitTimeMs),
                response::complete));
        if (!posted) {
            throw new OperatingFault("the operator's mailbox is full: run the demo again");
        }
        await(response::isDone, machines, "the submission to be answered");
        return response.join();
    }

    private static String message(Answer response) {
        if (response instanceof GatewayMessage.Refused refused) {
            return refused.sentence();
        }
        if (response instanceof GatewayMessage.Unknown unknown) {
            return unknown.sentence();
        }
        return response.toString();
    }

    private void await(BooleanSupplier done, AgentHost machines, String what) throws OperatingFault {
        long timeoutMs = TIMEOUT_MS + job.longestRestMs();
        RolloutDeadline rolloutDeadline = new RolloutDeadline(
                timeoutMs, timeline.changeCount(), world.clock().nanoTime());
        while (!done.getAsBoolean()) {
            if (!machines.isRunning()) {
                throw new OperatingFault("the simulated machines stopped while the demo waited for " + what);
            }
            if (rolloutDeadline.isOver(timeline.changeCount(), world.clock().nanoTime())) {
                throw new OperatingFault("nothing changed for " + timeoutMs / 1_000 + " s while the demo waited for "
                        + what + ": give the regions more --nodes, or run it again on a quieter machine");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
