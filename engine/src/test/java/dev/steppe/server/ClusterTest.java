package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Cluster;
import dev.steppe.api.ClusterMember;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.Member;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three engines that keep the same state, over real connections. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ClusterTest {
    @TempDir
    private Path directory;

    static EngineAnswer.Accepted must(CompletableFuture<EngineAnswer> response) {
        EngineAnswer given = response.join();
        return assertInstanceOf(EngineAnswer.Accepted.class, given, given::toString);
    }

    @Test
    void eachMemberTakesEveryRequestAndSeesItsEffect() throws Exception {
        try (ClusterFixture cluster = ClusterFixture.of(3, directory)) {
            for (int id = 1; id <= 3; id++) {
                requestEverything(cluster.engine(id), id);
            }
            int leaderId = cluster.leaderId();
            int followerId = leaderId % 3 + 1;
            Engine leader = cluster.engine(leaderId);
            for (int i = 0; i < 10; i++) {
                must(leader.register(ServerFixture.node("new" + i)));
                cluster.engine(followerId).heartbeat("new" + i).orElseThrow();
            }

            cluster.close(followerId);
            long index = must(leader.register(ServerFixture.node("missed"))).index();
            Engine follower = cluster.open(Cluster.member(followerId, cluster.members));
            assertTrue(follower.view().index() >= index, "its first view has what it has missed");

            cluster.close(followerId % 3 + 1);
            cluster.close(leaderId);
            Eventually.holds(
                    "a member without a leader is busy", () -> follower.heartbeat("n1") instanceof EngineAnswer.Busy);
        }
    }

    @Test
    void losesAndRepeatsNothingWhenItsLeaderIsClosed() throws Exception {
        try (ClusterFixture cluster = ClusterFixture.of(3, directory)) {
            DispatchLoad.prepare(cluster.engine(1));
            int leaderId = cluster.leaderId();
            DispatchLoad load = new DispatchLoad();
            for (int id = 1; id <= 3; id++) {
                if (id != leaderId) {
                    load.start(cluster.engine(id), 8);
                }
            }
            load.accepted.acquire(100);
            cluster.close(leaderId);
            load.accepted.acquire(200);
            load.stop();
            for (Engine engine : cluster.engines.values()) {
                engine.settled(JobKey.of("parent")).join();
                load.verify(engine.view());
            }
        }
    }

    /** An engine that was alone becomes the first of three; then one of them is replaced. */
    @Test
    void growsUnderLoadAndReplacesAMember() throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, config -> config)) {
            try (Engine alone = Engine.open(cluster.config(1))) {
                DispatchLoad.prepare(alone);
                EngineAnswer refused = alone.addMember(cluster.newMember(2)).join();
                assertTrue(
                        refused.toString().contains("open it with EngineConfig.builder().cluster"), refused.toString());
            }
            cluster.members.add(cluster.newMember(1));
            Engine first = cluster.open(Cluster.member(1, cluster.members));
            DispatchLoad load = new DispatchLoad();
            load.start(first, 8);
            join(cluster, 2);
            join(cluster, 3);
            must(first.promoteMember(2));
            must(first.promoteMember(3));
            load.accepted.acquire(50);

            join(cluster, 4);
            must(cluster.engine(4).promoteMember(4));
            must(cluster.engine(2).removeMember(3));
            cluster.close(3);
            must(cluster.engine(4).transferLeadership(4));
            load.accepted.acquire(50);
            load.stop();
            List<ClusterMember> members = cluster.engine(2).members().join();
            assertEquals(
                    List.of("1 true false", "2 true false", "4 true true"),
                    members.stream()
                            .map(member -> member.id() + " " + member.isVoter() + " " + member.isLeader())
                            .toList());
            cluster.engine(2).settled(JobKey.of("parent")).join();
            load.verify(cluster.engine(2).view());
            cluster.close(1);
            String alone = assertThrows(OperatingFault.class, () -> Engine.open(cluster.config(1)))
                    .getMessage();
            assertTrue(alone.endsWith("belongs to a cluster, so open it as a member of that"), alone);
        }
    }

    /** Opens a server that knows the present ones, and adds it as a learner. */
    private static void join(ClusterFixture cluster, int id) throws Exception {
        Member joining = cluster.newMember(id);
        cluster.members.add(joining);
        cluster.open(Cluster.member(id, cluster.members).joining());
        must(cluster.engine(1).addMember(joining));
    }

    @Test
    void completesFuturesAndCallsListenersWhereTheEmbedderWants() throws Exception {
        ExecutorService callbacks = Executors.newSingleThreadExecutor(task -> new Thread(task, "mine"));
        try (ClusterFixture cluster = new ClusterFixture(
                directory, config -> config.toBuilder().callbacks(callbacks).build())) {
            cluster.members.add(cluster.newMember(1));
            Engine engine = cluster.open(Cluster.member(1, cluster.members));
            BlockingQueue<String> threads = new LinkedBlockingQueue<>();
            engine.watch(0, change -> threads.add(Thread.currentThread().getName()));
            assertEquals("mine", threads.take());
            CountDownLatch requested = new CountDownLatch(1);
            callbacks.execute(() -> awaitQuietly(requested));
            List<CompletableFuture<?>> futures = List.of(
                    engine.register(ServerFixture.node("n1")), engine.settled(JobKey.of("none")), engine.members());
            for (CompletableFuture<?> future : futures) {
                CompletableFuture<Void> unused =
                        future.thenRun(() -> threads.add(Thread.currentThread().getName()));
            }
            requested.countDown();
            for (int i = 0; i < futures.size(); i++) {
                assertEquals("mine", threads.take());
            }
            engine.register(ServerFixture.node("n2")).thenRun(engine::close).join();
            assertInstanceOf(
                    EngineAnswer.Unknown.class,
                    engine.register(ServerFixture.node("n3")).join());
        } finally {
            callbacks.shutdown();
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void saysWhatIsWrongWithACluster() throws Exception {
        ClusterFixture fixture = new ClusterFixture(directory, config -> config);
        List<Member> far = List.of(new Member(1, "10.0.0.5", 4646));
        OperatingFault plaintext = assertThrows(OperatingFault.class, () -> fixture.open(Cluster.member(1, far)));
        assertEquals(
                "member 1 is at 10.0.0.5, and connections beyond this machine need TLS: give the cluster credentials"
                        + " with tls()",
                plaintext.getMessage());
        List<Member> two = List.of(new Member(1, "127.0.0.1", 4646), new Member(2, "127.0.0.1", 4648));
        String even = assertThrows(OperatingFault.class, () -> fixture.open(Cluster.member(1, two)))
                .getMessage();
        assertEquals(
                "a cluster starts with 1, 3, 5 or 7 members, not 2: an engine that is added to one needs"
                        + " Cluster.joining()",
                even);
        Cluster here = Cluster.member(1, List.of(new Member(1, "127.0.0.1", 4646)));
        String invoked = assertThrows(
                        IllegalArgumentException.class,
                        () -> EngineConfig.builder()
                                .directory(directory)
                                .cluster(here)
                                .threads(EngineThreads.INVOKED)
                                .build())
                .getMessage();
        assertTrue(invoked.endsWith("use SHARED or DEDICATED, not INVOKED"), invoked);
        assertThrows(IllegalArgumentException.class, () -> Cluster.member(2, here.members()));
        assertThrows(
                IllegalArgumentException.class,
                () -> Cluster.member(1, List.of(new Member(1, "127.0.0.1", 65_535))),
                "the next port is needed, too");
    }

    private static void requestEverything(Engine engine, int id) {
        JobKey key = JobKey.of("job" + id);
        Job job = ServerFixture.job(key, 3);
        must(engine.register(List.of(ServerFixture.node("n" + id), ServerFixture.node("spare" + id))));
        assertTrue(engine.view().node("n" + id).isPresent(), "its own write is in its view");
        assertInstanceOf(EngineAnswer.Accepted.class, engine.heartbeat("n" + id));
        assertInstanceOf(EngineAnswer.Refused.class, engine.heartbeat("nobody"));
        must(engine.configure(SchedulerConfig.DEFAULT));
        assertEquals(0, must(engine.submit(job, 0)).version());
        assertEquals(3, engine.settled(key).join().running().size());
        EngineAnswer again = engine.submit(job, 0).join();
        assertEquals(
                RefusalCode.JOB_INDEX_CONFLICT,
                assertInstanceOf(EngineAnswer.Refused.class, again).code());
        assertEquals("", engine.explain(job).join().refusal());
        Allocation first = engine.view().allocations(key).get(0);
        must(engine.report(
                first.nodeId(),
                List.of(new AllocationReport(first.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY))));
        must(engine.setHealth(first.id(), Allocation.Health.UNHEALTHY));
        must(engine.pause(key));
        must(engine.resume(key));
        must(engine.fail(key));
        must(engine.scale(key, "web", 4));
        must(engine.revert(key, 0));
        must(engine.evaluate(key, true));
        must(engine.drain("spare" + id, Duration.ofSeconds(1)));
        must(engine.setEligibility("spare" + id, NodeRow.Eligibility.INELIGIBLE));
        must(engine.down("spare" + id));
        assertTrue(engine.collect());
        must(engine.stop(key, true));
        assertTrue(engine.view().job(key).isEmpty());
    }
}
