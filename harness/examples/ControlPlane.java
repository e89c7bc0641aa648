import dev.steppe.api.*;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.*;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.*;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.*;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.raft.api.Member;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Predicate;
import java.util.stream.*;

/** A control plane for 200 machines in 3 zones, on 3 servers. It plays the agents on the machines, too: onChange. */
public final class ControlPlane {
    private static final JobKey WEB = JobKey.of("web");
    private static final Predicate<Deployment> OVER = deployment -> deployment.status().isTerminal();
    private final Engine engine;
    private volatile EngineView view;

    private ControlPlane(Engine server, long sinceIndex) {
        engine = server;
        view = engine.view();
        engine.watch(sinceIndex, this::onChange, ForkJoinPool.commonPool());
    }

    public static void main(String[] args) throws Exception {
        Path directory = Files.createTempDirectory("control-plane");
        try (Engine second = open(2, directory); Engine third = open(3, directory)) {
            ControlPlane plane = new ControlPlane(open(1, directory), 0);
            plane.registerMachines();
            plane.placeAndExplain();
            plane.update();
            plane.scaleAndPreempt();
            plane.drainMachine();
            plane.engine.close();
            System.out.println("without the first server " + second.settled(WEB).join().running().size() + " run");
            plane = new ControlPlane(open(1, directory), plane.view.index()); // Nothing is handled twice.
            System.out.println("after its restart " + plane.running(WEB) + " run");
            plane.engine.close();
        }
    }

    /** One of three servers with the same state. Each takes every request; here they are in one process. */
    private static Engine open(int id, Path directory) throws Exception {
        int port = Integer.getInteger("port", 4646);
        var members = Stream.of(1, 2, 3).map(peer -> new Member(peer, "localhost", port + 2 * peer)).toList();
        return Engine.open(EngineConfig.builder()
                .directory(directory.resolve("" + id))
                .cluster(Cluster.member(id, members))
                .build());
    }

    private void registerMachines() {
        Resources capacity = Resources.cores(8).memoryGib(16).diskGib(100);
        must(engine.register(IntStream.range(0, 200)
                .mapToObj(i -> Node.of("m" + i, "zone-" + "abc".charAt(i % 3), capacity).toBuilder()
                        .attributes(new TreeMap<>(Map.of("cpu.arch", i % 4 == 0 ? "arm64" : "amd64")))
                        .build())
                .toList()));
        var preemption = new SchedulerConfig.Preemption(true, false, false, true); // Services may preempt, too.
        must(engine.configure(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, preemption, false, false, false)));
    }

    /** The service: 30 servers on amd64, spread over the zones, updated 10 at a time after one canary. */
    private static Job web(String release, double cores) {
        Update update = new Update(10, 0, 60_000, 0, true).withCanary(1, false); // Fails at once, and then reverts.
        Task server = Task.of("server", Resources.cores(cores).memoryGib(1));
        return Job.of("web", TaskGroup.of("server", 30, server.withEnv(new TreeMap<>(Map.of("RELEASE", release))))
                        .withConstraints(List.of(new Constraint("${attr.cpu.arch}", "=", "amd64")))
                        .withSpread("${node.datacenter}").withUpdate(update))
                .withPriority(70);
    }

    private void placeAndExplain() throws Exception {
        long version = must(engine.submit(web("1.0", 1))).version();
        System.out.println("web runs in " + engine.settled(WEB).join().running().stream()
                .map(allocation -> engine.view().node(allocation.nodeId()).orElseThrow().node().datacenter())
                .collect(Collectors.groupingBy(zone -> zone, TreeMap::new, Collectors.counting())));
        System.out.println("with 9 cores: " + engine.explain(web("1.0", 9)).join().remedies().get(0));
        until(version, OVER);
    }

    /** A release whose canary is promoted, and one that does not start: the job then returns to the last good one. */
    private void update() throws Exception {
        long good = must(engine.submit(web("1.1", 1))).version();
        until(good, deployment -> deployment.groups().get(0).healthyCount() == 1);
        must(engine.promote(WEB));
        System.out.println("release 1.1: " + until(good, OVER).status());
        long broken = must(engine.submit(web("broken", 1))).version();
        System.out.println("the next release: " + until(broken, OVER).status());
        System.out.println("the last good one again: " + until(broken + 1, OVER).status());
    }

    /** Batch work fills every machine; then the service grows and preempts some of it. */
    private void scaleAndPreempt() throws Exception {
        Task build = Task.of("build", Resources.cores(2).memoryGib(2));
        Job ci = Job.batch("ci", TaskGroup.of("shard", 1_000, build)).withPriority(20);
        must(engine.submit(ci));
        int before = running(ci.key());
        until(must(engine.scale(WEB, "server", 60)).version(), OVER);
        System.out.println("web has " + running(WEB) + ", ci was preempted: " + (running(ci.key()) < before));
    }

    /** Empties a machine: the service moves at once, batch work has a second to end. */
    private synchronized void drainMachine() throws Exception {
        String machine = engine.settled(WEB).join().running().get(0).nodeId();
        must(engine.drain(machine, Duration.ofSeconds(1)));
        while (!view.allocationsOn(machine).isEmpty()) {
            wait();
        }
        System.out.println("one machine less, and web has " + running(WEB));
    }

    private int running(JobKey job) {
        return engine.settled(job).join().running().size();
    }

    /** Called with every change, one at a time. Agents start what is new on their machines, and report. */
    private synchronized void onChange(StateChange change) {
        for (Allocation allocation : change.allocations()) {
            if (!allocation.isTerminal() && allocation.status().client() == ClientStatus.PENDING) {
                Job job = change.view().spec(allocation).orElseThrow();
                boolean starts = !"broken".equals(job.groups().get(0).tasks().get(0).env().get("RELEASE"));
                ClientStatus status = starts ? ClientStatus.RUNNING : ClientStatus.FAILED;
                var report = new AllocationReport(allocation.id(), status, starts ? Health.HEALTHY : Health.UNHEALTHY);
                Engine.retrying(() -> engine.report(allocation.nodeId(), List.of(report)));
            }
        }
        view = change.view();
        notifyAll();
    }

    /** Waits until the deployment of a version of the service is as wanted. */
    private synchronized Deployment until(long version, Predicate<Deployment> isWanted) throws InterruptedException {
        Predicate<Deployment> isFound = found -> found.version().jobVersion() == version && isWanted.test(found);
        while (view.deployments(WEB).stream().noneMatch(isFound)) {
            wait(); // onChange notifies.
        }
        return view.deployments(WEB).stream().filter(isFound).findFirst().orElseThrow();
    }

    private static EngineAnswer.Accepted must(CompletableFuture<EngineAnswer> answer) {
        return answer.join().orElseThrow();
    }
}
