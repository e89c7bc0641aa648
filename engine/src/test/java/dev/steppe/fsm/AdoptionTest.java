package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Held;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Work that already runs becomes allocations, if the state could have placed it. */
final class AdoptionTest {
    private static final Job WEB = job("web", 2, 400);
    private static final String UNWANTED = " is not what its job wants; correct its group or its ordinal";

    private final FsmWorld world = new FsmWorld();

    @BeforeEach
    void registerANode() {
        world.nodes(StateSamples.node("n1", 1_000));
    }

    @Test
    void storesRunningAllocationsOfAStableVersion() {
        Job small = job("small", 1, 100);
        world.apply(adoption(WEB, row("g", 0), row("g", 1)), CommandOutcome.Done.class);
        world.apply(adoption(small, row("g", 0)), CommandOutcome.Done.class);

        Allocation row = world.state().allocationsOfJob(small.key()).get(0);
        JobVersion version = world.state().job(small.key());
        assertEquals(new AllocationId(FsmWorld.TERM, 3), row.id());
        assertEquals(new Allocation.Status(DesiredStatus.RUN, ClientStatus.RUNNING, Health.HEALTHY, ""), row.status());
        assertTrue(version.stable());
        assertEquals(world.index(), version.indexes().placementIndex());
        assertEquals(List.of(Trigger.JOB_REGISTER), world.triggers(small.key()));
    }

    @Test
    void onlyANewPlainJobIsAdopted() {
        Job parent = FsmSamples.periodic("p", false);
        world.submit(WEB);

        refuses(
                adoption(WEB),
                "job " + WEB.key() + " exists already; adopt all of its running work at once, before submitting it");
        refuses(
                adoption(parent),
                "job " + parent.key()
                        + " is periodic, parameterized or of several regions; only other jobs can be adopted");
        world.refuses(adoption(job("wrong", -1, 100)), RefusalCode.JOB_INVALID);
    }

    @Test
    void aRowIsOneOfTheNamesOfItsJob() {
        refuses(adoption(WEB, row("h", 0)), "web.h[0]" + UNWANTED);
        refuses(adoption(WEB, row("g", -1)), "web.g[-1]" + UNWANTED);
        refuses(adoption(WEB, row("g", 2)), "web.g[2]" + UNWANTED);
        refuses(adoption(WEB, row("g", 0), row("g", 0)), "web.g[0] is listed twice; list it once");
    }

    @Test
    void aSystemJobHasTheSameNameOnEveryNode() {
        world.nodes(StateSamples.node("n2", 1_000));
        Job system = job("agent", 1, 100).withType(JobType.SYSTEM);

        world.apply(
                adoption(system, row("g", 0), new Command.AdoptJobs.Running("g", 0, "n2", Held.NONE)),
                CommandOutcome.Done.class);
    }

    @Test
    void twoRowsDoNotHoldTheSamePort() {
        Held http = new Held(List.of(new Held.Port("http", 80, 0, "", false)), List.of(), List.of(), 0);
        Command both = adoption(
                WEB,
                new Command.AdoptJobs.Running("g", 0, "n1", http),
                new Command.AdoptJobs.Running("g", 1, "n1", http));

        refuses(
                both,
                "web.g[1] does not fit on node n1: port http=80 is not free; correct the node or the job, or leave the"
                        + " work out");
    }

    @Test
    void placedAllocationsKeepTheirCapacity() {
        world.runAll(WEB, "n1");

        world.refuses(adoption(job("late", 1, 201), row("g", 0)), RefusalCode.NOT_ADOPTABLE);
        world.apply(adoption(job("late", 1, 200), row("g", 0)), CommandOutcome.Done.class);
    }

    private void refuses(Command command, String violation) {
        world.refuses(command, Refusal.of(RefusalCode.NOT_ADOPTABLE, violation));
    }

    private static Command.AdoptJobs.Running row(String group, int ordinal) {
        return new Command.AdoptJobs.Running(group, ordinal, "n1", Held.NONE);
    }

    private static Command adoption(Job job, Command.AdoptJobs.Running... rows) {
        return new Command.AdoptJobs(List.of(new Command.AdoptJobs.Adopted(job, List.of(rows))), 7);
    }
}
