package dev.steppe.cluster;

import dev.steppe.client.link.GatewayClient;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.concurrent.Agent;

/**
 * Keeps a {@link SimulatedFleet} full of short batch jobs, and updates services on it, over real links to
 * {@link SchedulingProcess}es. Also submits and runs the {@link LastingJobs} on request. Has a thread of its own; any
 * thread may read what it has recorded.
 */
final class UpgradeLoad implements Agent, AutoCloseable {
    static final int BATCH_COUNT = 3;
    static final int SERVICE_COUNT = 6;

    static final int NODE_COUNT = 24;
    /** Allocations of batch jobs that are submitted and not started. */
    private static final int WAITING_MAX = 60;

    private static final int JOBS_PER_UPDATE = 25;
    private static final List<String> SERVICES = List.of("service-a", "service-b", "service-c");
    private static final NetworkAsk PORT = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 0, 0, "", false)));

    /** The highest acknowledged version of each job. */
    final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    /** The allocations of the load that nodes were told to run, as {@code TERM/SEQUENCE}. */
    final Set<String> started = ConcurrentHashMap.newKeySet();

    /** Each start of an allocation of the lasting jobs, or of a new version of one. */
    final List<String> lastingStarts = new CopyOnWriteArrayList<>();

    /** Refusals, and faults of the thread. */
    final List<String> problems = new CopyOnWriteArrayList<>();

    private final TcpLoops loops;
    private final GatewayClient client;
    private final SimulatedFleet fleet;
    private final AgentHost host;
    /** The first job stays here until its submission is accepted. */
    private final Queue<Job> requested = new ConcurrentLinkedQueue<>();

    private volatile boolean isStopped;
    private volatile boolean areFramesDone;
    private boolean isRequestOpen;
    private volatile int openCount;
    private int jobCount;
    private int waitingCount;

    UpgradeLoad(List<Integer> raftPorts) {
        ServerWorld world = ServerWorld.real();
        HaltSwitch halt = (exitCode, message, cause) -> problems.add(message);
        loops = new TcpLoops("load", world.clock(), world.entropy().get(), halt);
        PeerIdentity self =
                new PeerIdentity(SchedulingProcess.FEDERATION_ID, SchedulingProcess.REGION, PeerRole.CLIENT, 1, 1);
        client = new GatewayClient(
                "load",
                SchedulingProcess.lanes(raftPorts),
                new TcpTransport(loops, self, TcpConfig.defaults("forward").withPlaintextLoopback()),
                world.clock(),
                20_000);
        fleet = new SimulatedFleet(
                client,
                SchedulingProcess.REGION,
                IntStream.range(0, NODE_COUNT).mapToObj(UpgradeLoad::node).toList(),
                new SimulatedFleet.Pace(20, 1_000),
                world,
                this::onStarted);
        host = AgentHost.start("load", ThreadLayout.SHARED, IdleChoice.BACK_OFF, halt, List.of(client, fleet, this));
    }

    static boolean isService(String name) {
        return SERVICES.contains(name);
    }

    /** Submits nothing more; returns whether every submission has its response. */
    boolean stop() {
        isStopped = true;
        return openCount == 0;
    }

    /** Submits the lasting jobs one after the other; the condition holds once all are accepted. */
    ServerChildren.Condition submitLastingJobs() {
        requested.addAll(LastingJobs.ALL);
        return requested::isEmpty;
    }

    /** Lets the allocations of {@link LastingJobs#RENDER} succeed. */
    void finishFrames() {
        areFramesDone = true;
        fleet.reconsider();
    }

    private static Node node(int number) {
        return Node.of("node-" + number, "dc1", new Resources(4_000, 8_192, 100_000))
                .withMeta("rack", "r" + number % 4)
                .withAmount("mbit", 1_000);
    }

    private SimulatedFleet.Behaviour onStarted(GatewayMessage.Assignment assignment) {
        JobKey job = assignment.slot().job();
        if (LastingJobs.contains(job.id())) {
            lastingStarts.add(assignment.slot().name() + " " + assignment.id() + " " + assignment.jobVersion());
            boolean ends =
                    job.equals(LastingJobs.FETCH.key()) || (areFramesDone && job.equals(LastingJobs.RENDER.key()));
            return ends ? SimulatedFleet.Behaviour.ENDS : SimulatedFleet.Behaviour.RUNS;
        }
        boolean isNew =
                started.add(assignment.id().term() + "/" + assignment.id().sequence());
        if (isService(job.id())) {
            return SimulatedFleet.Behaviour.RUNS;
        }
        waitingCount -= isNew ? 1 : 0;
        return SimulatedFleet.Behaviour.ENDS;
    }

    @Override
    public int doWork() {
        if (fleet.isRegistered() && !isRequestOpen && !requested.isEmpty()) {
            isRequestOpen = true;
            submit(requested.element(), accepted -> {
                requested.remove();
                isRequestOpen = false;
            });
        }
        if (isStopped || !fleet.isRegistered() || waitingCount >= WAITING_MAX) {
            return 0;
        }
        if (jobCount % JOBS_PER_UPDATE == 0) {
            submit(service(jobCount / JOBS_PER_UPDATE));
        }
        waitingCount += BATCH_COUNT;
        submit(Job.batch("batch-" + jobCount++, TaskGroup.of("work", BATCH_COUNT, Task.of("t", "exec", 500, 256))));
        return 1;
    }

    /** Each update changes the task's memory, and so replaces the allocations. */
    private static Job service(int update) {
        TaskGroup group = TaskGroup.of("web", SERVICE_COUNT, Task.of("t", "exec", 250, 64 + update))
                .withUpdate(new Update(2, 50, 300_000, 600_000, false))
                .withNeeds(new GroupNeeds(PORT, List.of(), false, false));
        return Job.of(SERVICES.get(update % SERVICES.size()), group).withPriority(55);
    }

    private void submit(Job job) {
        submit(job, accepted -> acknowledged.merge(job.key().id(), accepted.version(), Math::max));
    }

    /** Repeats the submission until it is accepted: an equal job creates no version. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the thread of the load writes.
    private void submit(Job job, Consumer<GatewayMessage.Accepted> onAccepted) {
        openCount++;
        client.request(id -> new GatewayMessage.Submit(id, job, Command.ANY_INDEX, 0), response -> {
            if (response instanceof GatewayMessage.Accepted accepted) {
                onAccepted.accept(accepted);
            } else if (response instanceof GatewayMessage.Refused refused) {
                problems.add(refused.sentence());
            } else {
                submit(job, onAccepted);
            }
            openCount--;
        });
    }

    @Override
    public String roleName() {
        return "submitter";
    }

    @Override
    public void close() {
        host.close();
        loops.close();
    }
}
