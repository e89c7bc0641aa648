package dev.steppe.server;

import static dev.steppe.server.ClusterTest.must;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Federation;
import dev.steppe.api.RegionMember;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Regions of embedded engines on loopback. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class FederatedEnginesTest {
    static final JobKey SHOP = new JobKey("default", "shop");

    private final List<Engine> engines = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeEngines() {
        engines.forEach(Engine::close);
    }

    private static Member member(int id) throws OperatingFault {
        return new Member(id, "127.0.0.1", PortReservations.reserve(2));
    }

    private EngineConfig config(String region, Member self, Cluster cluster) {
        return EngineConfig.builder()
                .directory(directory.resolve(region + "-" + self.port()))
                .region(region)
                .cluster(cluster)
                .build();
    }

    private Engine open(EngineConfig config) throws OperatingFault {
        Engine engine = Engine.open(config);
        engines.add(engine);
        return engine;
    }

    private Engine open(String region, Member only, Federation federation) throws OperatingFault {
        return open(config(region, only, Cluster.member(only.id(), List.of(only))).toBuilder()
                .federation(federation)
                .build());
    }

    static Job jobIn(String... regions) {
        return ServerFixture.job(SHOP, 2)
                .withMultiregion(new Multiregion(
                        1,
                        OnFailure.DEFAULT,
                        Stream.of(regions)
                                .map(name -> new Multiregion.RegionSpec(name, 1, List.of(), new TreeMap<>()))
                                .toList()));
    }

    /** Reports every allocation healthy; returns the statuses that the engine's deployments go through. */
    private static Set<DeploymentStatus> runTasks(Engine engine) {
        must(engine.register(ServerFixture.node("n1")));
        Set<DeploymentStatus> statuses = ConcurrentHashMap.newKeySet();
        engine.watch(
                change -> {
                    change.deployments().forEach(deployment -> statuses.add(deployment.status()));
                    for (Allocation allocation : change.allocations()) {
                        if (allocation.status().client() == Allocation.ClientStatus.PENDING) {
                            CompletableFuture<EngineAnswer> unused = engine.report(
                                    "n1",
                                    List.of(new AllocationReport(
                                            allocation.id(),
                                            Allocation.ClientStatus.RUNNING,
                                            Allocation.Health.HEALTHY)));
                        }
                    }
                },
                Runnable::run);
        return statuses;
    }

    /** Each other region with the ids of its connected servers. */
    private static void awaitRegions(Engine engine, String expected) {
        Eventually.equal(expected, () -> {
            TreeMap<String, List<Integer>> connected = new TreeMap<>();
            engine.otherRegions()
                    .forEach((name, servers) -> connected.put(
                            name,
                            servers.stream()
                                    .filter(RegionMember::isConnected)
                                    .map(RegionMember::memberId)
                                    .toList()));
            return connected.toString();
        });
    }

    static void assertRefused(String part, CompletableFuture<EngineAnswer> response) {
        String message =
                assertInstanceOf(EngineAnswer.Refused.class, response.join()).toString();
        assertTrue(message.contains(part), message);
    }

    static void awaitAccepted(Callable<CompletableFuture<EngineAnswer>> request) {
        Eventually.value(() -> request.call().join(), EngineAnswer.Accepted.class::isInstance);
    }

    /** Federated regions keep separate logs, and a job that one of them is given runs in both. */
    @Test
    void rollsOneJobOverTwoRegionsOfWhichOneNamesTheOther() throws Exception {
        Member westServer = member(1);
        Engine west = open("west", westServer, Federation.open());
        Engine east = open("east", member(1), Federation.open().withRegion("west", List.of(westServer)));
        List<Set<DeploymentStatus>> statuses = List.of(runTasks(east), runTasks(west));
        awaitRegions(west, "{east=[1]}");

        awaitAccepted(() -> west.submit(jobIn("east", "west")));

        statuses.forEach(seen -> Eventually.value(() -> seen, all -> all.contains(DeploymentStatus.SUCCESSFUL)));
        for (Engine engine : List.of(east, west)) {
            assertEquals(2, engine.settled(SHOP).join().running().size());
            assertEquals(1, engine.members().join().size());
        }
    }

    /** Isolated regions are whole clusters: they share no state, accept no other region, and fail alone. */
    @Test
    void isolatedRegionsShareNothingAndFailAlone() throws Exception {
        Member westServer = member(1);
        Engine west = open(config("west", westServer, Cluster.member(1, List.of(westServer))));
        Engine east = open("east", member(1), Federation.open());
        assertEquals(3, ServerFixture.placeThree(west, SHOP).running().size());

        assertRefused("was not joined", east.joinRegion(westServer));
        assertRefused("fixed set of other regions", west.joinRegion(westServer));
        assertRefused("not federated", east.submit(jobIn("east", "west")));
        assertTrue(east.view().job(SHOP).isEmpty());

        west.close();
        assertEquals(3, ServerFixture.placeThree(east, SHOP).running().size());
    }

    @Test
    void followsARegionThatReplacesAllItsServersWhileAnotherIsAway() throws Exception {
        Member eastServer = member(1);
        Member northServer = member(1);
        Member former = member(1);
        Engine east = open("east", eastServer, Federation.open().withRegion("west", List.of(former)));
        Engine north = open("north", northServer, Federation.open());
        Engine west = open("west", former, Federation.open());
        must(north.joinRegion(former));
        awaitRegions(east, "{north=[1], west=[1]}");
        awaitRegions(north, "{east=[1], west=[1]}");
        north.close();

        Member successor = member(2);
        Engine next =
                open(config(
                                "west",
                                successor,
                                Cluster.member(2, List.of(former, successor)).joining())
                        .toBuilder()
                        .federation(Federation.open())
                        .build());
        must(west.addMember(successor));
        awaitAccepted(() -> west.promoteMember(2));
        awaitRegions(east, "{north=[], west=[1, 2]}");
        awaitAccepted(() -> west.transferLeadership(2));
        awaitAccepted(() -> next.removeMember(1));
        west.close();
        Eventually.equal(
                1, () -> east.otherRegions().getOrDefault("west", List.of()).size());
        east.close();

        Engine returned = open("north", northServer, Federation.open());
        awaitRegions(returned, "{east=[], west=[2]}");
        awaitAccepted(() -> returned.submit(jobIn("north", "west")));
        Eventually.holds(
                "west has the job", () -> !next.view().deployments(SHOP).isEmpty());
    }

    @Test
    void keepsOutASecondClusterAndARegionThatLeft() throws Exception {
        Member eastServer = member(1);
        Member westServer = member(1);
        Member secondServer = member(1);
        Federation withEast = Federation.open().withRegion("east", List.of(eastServer));
        Engine east = open("east", eastServer, Federation.open());
        Engine west = open("west", westServer, withEast);
        awaitRegions(east, "{west=[1]}");

        Engine second = open("west", secondServer, withEast);
        awaitRegions(second, "{east=[1]}");
        assertRefused("two clusters are called west", second.joinRegion(eastServer));
        assertRefused("two clusters are called west", east.joinRegion(secondServer));
        assertRefused("regions need different names", west.joinRegion(secondServer));
        awaitAccepted(() -> east.submit(jobIn("west", "east")));
        Eventually.holds(
                "west has the job", () -> !west.view().deployments(SHOP).isEmpty());
        assertTrue(second.view().deployments(SHOP).isEmpty());
        second.close();

        assertRefused("cannot remove itself", east.removeRegion("east"));
        assertRefused("not in the federation", east.removeRegion("south"));
        must(east.removeRegion("west"));
        assertRefused("not federated", east.submit(jobIn("east", "west")));
        awaitRegions(west, "{}");
        west.close();
        Engine restarted = open("west", westServer, withEast);
        restarted.settled(SHOP).join();
        assertEquals(Set.of(), restarted.otherRegions().keySet());
        assertEquals(Set.of(), east.otherRegions().keySet());

        must(restarted.joinRegion(eastServer));
        awaitRegions(east, "{west=[1]}");
        awaitRegions(restarted, "{east=[1]}");
    }
}
