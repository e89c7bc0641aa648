package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.Done;
import dev.steppe.command.CommandOutcome.JobRegistered;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Namespace.AllowList;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateSamples;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a region accepts, by every way on which a job arrives, and what keeps namespaces and pools from deletion. */
final class AdmissionTest {
    private static final long ANY = Command.ANY_INDEX;
    private static final AllowList ALL = AllowList.ALL;
    private static final Job WEB = inTeam("web");
    private static final Job BATCH =
            parent("batch", null, new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of()));
    private static final Job CRON =
            parent("cron", new Lineage.Periodic(true, List.of("0 * * * *"), false, "UTC"), null);
    private static final Volume VOLUME = new Volume(
            "team", "data", Volume.Kind.HOST, "data", "n1", true, true, true, List.of(), List.of(), List.of());
    private static final Write VARIABLE = Tables.VARIABLES.put(new NamespacedName("team", "db"), Opaque.of("x"), ANY);
    private static final Command DELETION = new Command.WriteKeyValues(List.of(Namespace.TABLE.delete("team", ANY)));

    private FsmWorld world = new FsmWorld();

    private static Job inTeam(String id) {
        return StateSamples.job(id, 2, 100).withKey(new JobKey("team", id));
    }

    private static Job parent(String id, Lineage.Periodic periodic, Lineage.Parameterized parameterized) {
        return inTeam(id).withType(JobType.BATCH).withLineage(new Lineage(periodic, parameterized, "", false));
    }

    private static Command submission(Job job) {
        return new Command.Submit(job, ANY, 0);
    }

    private static Command staging(Job job) {
        RolloutMembership membership =
                new RolloutMembership("r1", "east", List.of("east", "west"), 1, OnFailure.DEFAULT, 99, 5_000, 0);
        return new Command.StageJob(FsmWorld.overRegions(job), 0, 0, membership, 0);
    }

    /** Every way but the launch of a periodic job; each is accepted after {@link #submitJobs}. */
    private static List<Command> requests() {
        Command.Dispatch dispatch = new Command.Dispatch(BATCH.key(), new TreeMap<>(), Opaque.NONE, 0);
        return List.of(
                submission(inTeam("new")),
                staging(inTeam("staged")),
                new Command.RevertJob(WEB.key(), 0, ANY, 0),
                new Command.ScaleGroup(WEB.key(), "g", 3, ANY, 0),
                dispatch,
                new Command.Dispatch(dispatch.items().get(0).named("once")));
    }

    private void submitJobs() {
        List.of(WEB, FsmWorld.withEnv(WEB, "next"), BATCH, CRON).forEach(world::submit);
    }

    private void allow(AllowList drivers, AllowList networkModes) {
        world.write(Namespace.TABLE.put("team", new Namespace("", drivers, networkModes, new TreeMap<>()), ANY));
    }

    private void declare() {
        world.apply(new Command.DeclareNamespaces(), Done.class);
    }

    private void assertRefusedEverywhere(RefusalCode code) {
        requests().forEach(request -> world.refuses(request, code));
        world.refuses(new Command.LaunchPeriodic(CRON.key(), 3_600_000), code);
        Refusal preview = SubmissionPreview.check(world.view(), WEB);
        assertEquals(world.apply(submission(WEB), CommandOutcome.Refused.class).refusal(), preview);
    }

    private void assertAcceptedEverywhere() {
        requests()
                .forEach(request ->
                        assertFalse(world.apply(request) instanceof CommandOutcome.Refused, request::toString));
        world.apply(new Command.LaunchPeriodic(CRON.key(), 3_600_000), JobRegistered.class);
    }

    @Test
    void enforcesTheRulesOfANamespaceOnEveryWay() {
        submitJobs();
        declare();
        allow(new AllowList(List.of(), List.of("exec")), ALL);
        assertRefusedEverywhere(RefusalCode.DRIVER_NOT_ALLOWED);
        allow(new AllowList(List.of("docker"), List.of()), ALL);
        assertRefusedEverywhere(RefusalCode.DRIVER_NOT_ALLOWED);
        allow(ALL, new AllowList(List.of("bridge"), List.of()));
        assertRefusedEverywhere(RefusalCode.NETWORK_MODE_NOT_ALLOWED);
        world.write(Write.put("namespace/team", Opaque.of("{\"$version\":2}"), ANY));
        assertRefusedEverywhere(RefusalCode.NAMESPACE_UNREADABLE);
        allow(new AllowList(List.of("exec"), List.of("docker")), new AllowList(List.of("host"), List.of()));
        assertAcceptedEverywhere();
    }

    @Test
    void letsAJobShrinkThatItsNamespaceNoLongerAllows() {
        submitJobs();
        declare();
        allow(new AllowList(List.of(), List.of("exec")), ALL);
        world.apply(new Command.ScaleGroup(WEB.key(), "g", 1, ANY, 0), JobRegistered.class);
    }

    @Test
    void acceptsEveryNamespaceUntilTheyAreDeclared() {
        allow(new AllowList(List.of(), List.of("exec")), ALL);
        submitJobs();
        assertAcceptedEverywhere();
        world.submit(WEB.withKey(new JobKey("unknown", "web")));
    }

    @Test
    void refusesWhatNamesAMissingNamespace() {
        declare();
        world.refuses(submission(WEB), RefusalCode.JOB_NAMESPACE_MISSING);
        world.refuses(staging(WEB), RefusalCode.JOB_NAMESPACE_MISSING);
        world.refuses(new Command.PutVolume(VOLUME), RefusalCode.VOLUME_NAMESPACE_MISSING);
        world.refuses(new Command.WriteKeyValues(List.of(VARIABLE)), RefusalCode.VARIABLE_NAMESPACE_MISSING);
        world.refuses(DELETION, RefusalCode.NAMESPACE_NOT_FOUND);
        world.submit(StateSamples.job("web", 1, 100));
    }

    @Test
    void keepsTheNamespacesThatARegionUsedAtLevel1() {
        world = FsmWorld.atLevel1();
        submitJobs();
        world.apply(staging(WEB.withKey(new JobKey("waiting", "web"))));
        world.write(Tables.VARIABLES.put(new NamespacedName("secrets", "db"), Opaque.of("x"), 0));
        world.refuses(new Command.DeclareNamespaces(), RefusalCode.LEVEL_TOO_LOW);
        world.apply(new Command.RaiseLevel(2));
        declare();
        assertEquals(List.of("secrets", "team", "waiting"), Namespace.TABLE.keys(world.state()));
        assertAcceptedEverywhere();
    }

    @Test
    void aRegionThatTakesNoJobsOnlyLaunchesPeriodicOnes() {
        submitJobs();
        SchedulerConfig open = SchedulerConfig.DEFAULT;
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(open.algorithm(), open.preemption(), false, true, false)));
        requests().forEach(request -> world.refuses(request, RefusalCode.JOBS_REJECTED));
        world.apply(new Command.LaunchPeriodic(CRON.key(), 3_600_000), JobRegistered.class);
    }

    @Test
    void refusesANewJobInAMissingPoolButKeepsThoseWhosePoolHasVanished() {
        Job before = StateSamples.job("before", 1, 100).withNodePool("gpu");
        Job after = StateSamples.job("after", 1, 100).withNodePool("gpu");
        world.nodes(StateSamples.node("n1", 9_000));
        world.submit(before);
        declare();
        world.refuses(submission(after), RefusalCode.JOB_POOL_MISSING);
        world.apply(new Command.ScaleGroup(before.key(), "g", 2, ANY, 0), JobRegistered.class);
        world.apply(new Command.PutNodePool(NodePool.of("gpu")));
        world.submit(after);
    }

    @Test
    void findsAPoolByAnyOfItsNodesUntilTheLastHasLeft() {
        Job job = StateSamples.job("first", 1, 100).withNodePool("gpu");
        declare();
        for (int number = 0; number < 100; number++) {
            world.nodes(StateSamples.node("n" + number, 9_000).toBuilder()
                    .nodePool(number % 50 == 7 ? "gpu" : "default")
                    .build());
        }
        world.submit(job);
        world.nodes(StateSamples.node("n7", 9_000));
        world.submit(job.named(JobKey.of("second"), "second"));
        world.nodes(StateSamples.node("n57", 9_000));
        world.refuses(submission(job.named(JobKey.of("third"), "third")), RefusalCode.JOB_POOL_MISSING);
    }

    @Test
    void keepsAPoolThatAStagedVersionNames() {
        world.apply(new Command.PutNodePool(NodePool.of("gpu")));
        world.apply(staging(WEB.withNodePool("gpu")), CommandOutcome.JobStaged.class);
        world.refuses(new Command.DropNodePool("gpu"), RefusalCode.POOL_HAS_JOBS);
    }

    static List<Command> uses() {
        return List.of(
                submission(WEB),
                submission(CRON),
                staging(WEB),
                new Command.PutVolume(VOLUME),
                new Command.WriteKeyValues(List.of(VARIABLE)));
    }

    @ParameterizedTest
    @MethodSource("uses")
    void deletesANamespaceOnlyWhileItIsUnused(Command use) {
        declare();
        allow(ALL, ALL);
        world.apply(DELETION, Done.class);
        allow(ALL, ALL);
        world.apply(use);
        world.refuses(DELETION, RefusalCode.NAMESPACE_IN_USE);
    }
}
