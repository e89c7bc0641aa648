package dev.steppe.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.Claims;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.volume.Volume;
import dev.steppe.planner.EngineWorld;
import dev.steppe.reconcile.JobFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What wakes a blocked job, and what does not, through broker and planner. */
final class WakeUpTest {
    private final QueueWorld world = new QueueWorld();

    @Test
    void wakesABlockedJobWhenANodeJoins() {
        world.register(EngineWorld.node("n1", 500));
        Job job = submit(web(2));
        assertEquals(1, world.live(job.key().id()).size());
        world.register(EngineWorld.node("tiny", 400));
        assertEquals(0, respondToAll(), "too small for anything");
        world.register(EngineWorld.node("n2", 500));
        assertEquals(1, respondToAll());
        assertEquals(2, world.live(job.key().id()).size());
    }

    @Test
    void wakesAJobThatAwaitsADeviceOnceItHasToEvictAnyway() {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.DEFAULT.algorithm(), all, false, false, false)));
        world.register(QueueWorld.withGpus(QueueWorld.node("n1", 2), "acme", 1));
        world.run(
                QueueWorld.withGpus(QueueWorld.batch("old", 1, 1), 1),
                QueueWorld.batch("low", 1, 1).withPriority(10));
        ReportItem running = new ReportItem(world.live("old").get(0).id(), ClientStatus.RUNNING, Health.HEALTHY);
        world.apply(Command.Report.of("n1", List.of(running)));
        world.apply(new Command.StopJob(JobKey.of("old")));
        world.settle();
        world.run(QueueWorld.withGpus(QueueWorld.batch("next", 1, 1), 1));
        assertEquals(Set.of("low"), world.running(), "the device is still in use");

        world.run(QueueWorld.batch("urgent", 1, 1).withPriority(55));
        assertEquals(Set.of("urgent", "next"), world.running());
        assertEquals(0, world.repairCount());
    }

    /** A victim that the jobs do not need lets them take over nothing. */
    @ParameterizedTest
    @CsvSource({"false, 50", "true, 50", "false, 10"})
    void plansNoJobForDevicesThatAreShuttingDownUnlessItHasToEvict(boolean isGang, int neighbourPriority) {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.DEFAULT.algorithm(), all, false, false, false)));
        world.register(QueueWorld.withGpus(QueueWorld.node("n1", 16), "acme", 2));
        world.run(
                QueueWorld.withGpus(QueueWorld.batch("old", 1, 1), 2),
                QueueWorld.batch("neighbour", 1, 1).withPriority(neighbourPriority));
        Allocation old = world.live("old").get(0);
        world.report(old, ClientStatus.RUNNING);
        for (int i = 1; i <= 5; i++) {
            world.run(QueueWorld.withGpus(QueueWorld.batch("next" + i, 2, i), 1).withAllAtOnce(isGang));
        }
        int countBefore = world.attemptCount();

        world.apply(new Command.StopJob(JobKey.of("old")));
        world.settle();

        assertEquals(1, world.attemptCount() - countBefore, "only the stop is planned");
        world.end(old);
        world.settle();
        assertEquals(Set.of("neighbour", "next1"), world.running());
    }

    @Test
    void wakesAGangForDevicesThatAreShuttingDownIfItCanEvictForItsOtherMember() {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.DEFAULT.algorithm(), all, false, false, false)));
        world.register(
                QueueWorld.withGpus(QueueWorld.node("n1", 4), "acme", 1),
                QueueWorld.withGpus(QueueWorld.node("n2", 4), "acme", 1));
        world.run(
                QueueWorld.withGpus(QueueWorld.batch("old", 1, 1), 1),
                QueueWorld.withGpus(QueueWorld.batch("low", 1, 1), 1).withPriority(10));
        world.report(world.live("old").get(0), ClientStatus.RUNNING);
        world.run(QueueWorld.gang(QueueWorld.withGpus(QueueWorld.batch("gang", 2, 1), 1)));

        world.apply(new Command.StopJob(JobKey.of("old")));
        world.settle();

        assertEquals(Set.of("gang"), world.running());
        assertEquals(0, world.repairCount());
    }

    @Test
    void wakesABlockedJobWhenAnAllocationEnds() {
        world.register(EngineWorld.node("n1", 500));
        Job first = submit(JobFixture.job("first", JobFixture.group("web", 1, Update.NONE, "a")));
        Job second = submit(web(1));
        assertEquals(0, world.live(second.key().id()).size());
        Allocation ending = world.live(first.key().id()).get(0);
        world.apply(new Command.StopJob(first.key()));
        respondToAll();
        world.end(ending);
        respondToAll();
        assertEquals(1, world.live(second.key().id()).size());
    }

    /** The old version's 500 MHz are freed with it: 400 more are enough for an allocation of 900. */
    @Test
    void wakesAnUpdateThatWouldFreeItsPredecessorsSpace() {
        world.register(EngineWorld.node("n1", 1_000));
        Job other = submit(JobFixture.job("other", withCpu(400)));
        submit(web(1));
        Job larger = submit(JobFixture.job("web", withCpu(900)));
        assertEquals(0, world.live(larger.key().id()).get(0).origin().jobVersion());
        world.apply(new Command.StopJob(other.key()));
        respondToAll();
        assertEquals(1, world.live(larger.key().id()).get(0).origin().jobVersion());
    }

    @Test
    void wakesAJobThatFailedBehindAGrantWhichHasShrunkSince() {
        world.register(QueueWorld.node("n1", 3));
        world.run(QueueWorld.batch("old", 1, 3), QueueWorld.batch("ahead", 1, 3), QueueWorld.batch("behind", 1, 1));
        Evaluation ahead = world.blocked().get(0);
        Evaluation behind = world.blocked().get(1);
        world.end(world.live("old").get(0));
        List<Long> woken = new ArrayList<>();
        JobQueue queue = new JobQueue(woken::add, PluginChecks.installed());
        queue.reset(world.view());
        queue.add(ahead, null, null, 0);
        Claims wholeNode = queue.dispatch(0).claims();
        world.submit(QueueWorld.batch("ahead", 1, 1));
        queue.onView(world.view());
        queue.add(ahead, null, null, 0);
        queue.dispatch(0);

        queue.add(behind, null, wholeNode, 0);
        queue.dispatch(0);

        assertEquals(List.of(ahead.id(), ahead.id(), behind.id()), woken);
    }

    private static TaskGroup withCpu(int cpuMhz) {
        return JobFixture.group("web", 1, Update.NONE, "a").withTasks(List.of(Task.of("server", "exec", cpuMhz, 256)));
    }

    /** The queue follows the fleet for a larger job, and has offered the node before the small one waits. */
    @Test
    void wakesAJobOfANewSizeForANodeThatCameFreeWhileItWasPlanned() {
        world.register(600, 1);
        world.run(QueueWorld.batch("full", 600, 1), QueueWorld.batch("large", 1, 2));
        world.beforeNextAnswer(() -> {
            world.end(world.view().liveAllocationsOn(world.ordinalOf("n555")).get(0));
            world.settle();
        });

        world.run(QueueWorld.batch("small", 1, 1));

        assertEquals("n555", world.live("small").get(0).nodeId());
    }

    @Test
    void wakesAJobOfANewSizeForANodeWhoseClaimEndedWhileItWasPlanned() {
        QueueActions.reserve(0, true).apply(world);
        world.register(1, 2);
        world.run(QueueWorld.batch("half", 1, 1), QueueWorld.batch("holder", 1, 2), QueueWorld.batch("huge", 1, 3));
        world.beforeNextAnswer(() -> {
            QueueActions.stop("default", "holder").apply(world);
            world.settle();
        });

        world.run(QueueWorld.batch("small", 1, 1));

        assertEquals(Set.of("half", "small"), world.running());
    }

    @Test
    void wakesNobodyForAClassThatIsRuledOut() {
        Constraint linux = new Constraint("${attr.kernel.name}", Constraint.Operator.EQUAL, "linux");
        Job job = JobFixture.job("web", List.of("*"), List.of(linux), JobFixture.group("web", 1, Update.NONE, "a"));
        world.register(windows("w1"));
        submit(job);
        world.register(windows("w2"));
        assertEquals(0, respondToAll());
        world.register(EngineWorld.node("n1", 500));
        assertEquals(1, respondToAll());
        assertEquals(1, world.live(job.key().id()).size());
    }

    /** Case Q09. */
    @Test
    void wakesABlockedJobWhenItsVolumeIsRegistered() {
        Node plain = EngineWorld.node("n1", 4_000);
        TreeMap<String, Equipment.Plugin> plugins = new TreeMap<>();
        plugins.put("ebs", new Equipment.Plugin(true, 0, new TreeMap<>()));
        Equipment bare = Equipment.PLAIN;
        Equipment equipment = new Equipment(
                bare.drivers(),
                bare.cores(),
                bare.devices(),
                bare.networks(),
                bare.ports(),
                bare.volumes(),
                plugins,
                0);
        world.register(new Node(
                plain.id(),
                plain.name(),
                plain.datacenter(),
                plain.nodeClass(),
                plain.attributes(),
                plain.meta(),
                plain.capacity(),
                plain.nodePool(),
                equipment));
        VolumeAsk request = new VolumeAsk("data", VolumeAsk.Kind.CSI, "data", false, "", "", false, false);
        TaskGroup group = JobFixture.group("web", 1, Update.NONE, "a");
        Job job = submit(JobFixture.job(
                "web",
                group.with(
                        group.preferences(),
                        group.policies(),
                        new GroupNeeds(NetworkAsk.NONE, List.of(request), false, false))));
        assertEquals(0, world.live(job.key().id()).size());
        world.apply(new Command.PutVolume(new Volume(
                "default", "data", Volume.Kind.CSI, "data", "ebs", true, true, true, List.of(), List.of(), List.of())));
        assertEquals(1, respondToAll());
        assertEquals(1, world.live(job.key().id()).size());
    }

    private static Job web(int count) {
        return JobFixture.job("web", JobFixture.group("web", count, Update.NONE, "a"));
    }

    private static Node windows(String id) {
        Node plain = EngineWorld.node(id, 4_000);
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put("kernel.name", "windows");
        return new Node(id, id, "dc1", "c1", attributes, new TreeMap<>(), plain.capacity());
    }

    private Job submit(Job job) {
        world.submit(job);
        respondToAll();
        return job;
    }

    /** Returns the number of attempts. */
    private int respondToAll() {
        int attemptCount = world.attemptCount();
        world.settle();
        return world.attemptCount() - attemptCount;
    }
}
