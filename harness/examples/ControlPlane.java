import dev.steppe.api.*;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.*;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.*;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.raft.api.Member;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import java.util.stream.*;

/** A control plane for 200 machines in 3 zones, on 3 servers. It plays the workers on the machines, too. */
public final class ControlPlane {
    private static final JobKey WEB = JobKey.of("web");
    private static final TaskType<String, Void> BUILD =
            TaskType.of("build", PayloadCodec.TEXT, PayloadCodec.NONE).withPriority(20);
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
            List<Worker> workers = IntStream.range(0, 200).mapToObj(number -> startWorker(number, second)).toList();
            plane.placeAndExplain();
            plane.update();
            plane.scaleAndPreempt(third.tasks());
            plane.drainMachine();
            plane.engine.close();
            System.out.println("without the first server " + second.settled(WEB).join().running().size() + " run");
            plane = new ControlPlane(open(1, directory), plane.view.index()); // Nothing is handled twice.
            System.out.println("after its restart " + plane.running(WEB) + " run");
            workers.stream().map(worker -> worker.leave(Duration.ZERO)).toList().forEach(CompletableFuture::join);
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

    /** A machine runs builds, which are tasks, and the servers of the service. Here all run until they are stopped. */
    private static Worker startWorker(int number, Engine server) {
        Resources capacity = Resources.cores(8).memoryGib(16).diskGib(100);
        Node node = Node.of("m" + number, "zone-" + "abc".charAt(number % 3), capacity);
        return Worker.builder(node.withMeta("arch", number % 4 == 0 ? "arm64" : "amd64"), server)
                .handle(BUILD, (commit, task) -> new CompletableFuture<Void>().get())
                .start(service -> {
                    if (service.work().tasks().get(0).env().get("RELEASE").equals("broken")) {
                        throw new IllegalStateException("this release does not start");
                    }
                    service.ready();
                    new CountDownLatch(1).await();
                });
    }

    /** The service: servers on amd64, spread over the zones, updated 10 at a time after one healthy canary. */
    private static Job web(String release, int count, double cores) {
        Update update = new Update(10, 0, 60_000, 0, true).withCanary(1, true); // Fails at once, and then reverts.
        Task server = Task.of("server", Resources.cores(cores).memoryGib(1));
        return Job.of("web", TaskGroup.of("server", count, server.withEnv(new TreeMap<>(Map.of("RELEASE", release))))
                        .withConstraints(List.of(new Constraint("${meta.arch}", "=", "amd64")))
                        .withSpread("${node.datacenter}").withUpdate(update))
                .withPriority(70);
    }

    private void placeAndExplain() throws Exception {
        await(() -> view.nodes().size() == 200);
        long version = must(() -> engine.submit(web("1.0", 30, 1)));
        System.out.println("web runs in " + engine.settled(WEB).join().running().stream()
                .map(allocation -> engine.view().node(allocation.nodeId()).orElseThrow().node().datacenter())
                .collect(Collectors.groupingBy(zone -> zone, TreeMap::new, Collectors.counting())));
        System.out.println("with 9 cores: " + engine.explain(web("1.0", 30, 9)).join().remedies().get(0));
        awaitDeployment(version);
    }

    /** A release whose canary is promoted, and one that does not start: the job then returns to the last good one. */
    private void update() throws Exception {
        long good = must(() -> engine.submit(web("1.1", 30, 1)));
        System.out.println("release 1.1: " + awaitDeployment(good).status());
        long broken = must(() -> engine.submit(web("broken", 30, 1)));
        System.out.println("the next release: " + awaitDeployment(broken).status());
        System.out.println("the last good one again: " + awaitDeployment(broken + 1).status());
    }

    /** Builds of one core fill every machine; then the service grows and preempts some of them. */
    private void scaleAndPreempt(TaskQueue tasks) throws Exception {
        var preemption = new SchedulerConfig.Preemption(true, false, false, true); // Services may preempt, too.
        var config = new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, preemption, false, false, false);
        must(() -> engine.configure(config));
        var builds = tasks.submitAll(IntStream.range(0, 1_600).mapToObj(i -> BUILD.request("c" + i)).toList()).join();
        await(() -> view.nodes().stream().allMatch(row -> view.allocationsOn(row.node().id()).size() == 8));
        awaitDeployment(must(() -> engine.submit(web("1.1", 60, 1))));
        var left = builds.stream().filter(id -> tasks.status(id).join().get().state() == TaskStatus.State.RUNNING);
        System.out.println("web has " + running(WEB) + ", beside " + left.count() + " builds");
    }

    /** Empties a machine: the service moves at once, builds have a second to end. */
    private void drainMachine() throws Exception {
        String machine = engine.settled(WEB).join().running().get(0).nodeId();
        must(() -> engine.drain(machine, Duration.ofSeconds(1)));
        await(() -> view.allocationsOn(machine).isEmpty());
        System.out.println("one machine less, and web has " + running(WEB));
    }

    private int running(JobKey job) {
        return engine.settled(job).join().running().size();
    }

    /** Called with every change, one at a time. */
    private synchronized void onChange(StateChange change) {
        view = change.view();
        notifyAll();
    }

    private synchronized void await(BooleanSupplier isSo) throws InterruptedException {
        while (!isSo.getAsBoolean()) {
            wait(); // onChange notifies.
        }
    }

    /** Waits until the deployment of a version of the service has ended. */
    private synchronized Deployment awaitDeployment(long version) throws InterruptedException {
        Predicate<Deployment> isFound = found -> found.version().jobVersion() == version && found.status().isTerminal();
        await(() -> view.deployments(WEB).stream().anyMatch(isFound));
        return view.deployments(WEB).stream().filter(isFound).findFirst().orElseThrow();
    }

    /** Returns the job's version. An election leaves the outcome unknown, and these requests may all be repeated. */
    private static long must(Supplier<CompletableFuture<EngineAnswer>> request) {
        EngineAnswer answer = request.get().join();
        return answer instanceof EngineAnswer.Unknown ? must(request) : answer.orElseThrow().version();
    }
}
