package dev.steppe.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Programs of the releases propose these forms, and the request then has today's command. */
class ReleasedFormsTest {
    private static final Job JOB = Job.of("web");
    private static final JobKey PARENT = JobKey.of("render");
    private static final Opaque BYTES = Opaque.of("x");

    @Test
    void submissionsBecomeOneCommand() {
        Command.SubmitJob plain = new Command.SubmitJob(JOB, 7, 9);
        Command.SubmitWithSource sourced = new Command.SubmitWithSource(plain, BYTES);
        Submission item = new Submission(JOB, 7, 9);
        Submission withSource = item.with(Submission.SOURCE, BYTES);

        assertEquals(new Command.Submit(item), proposed(plain));
        assertEquals(new Command.Submit(List.of(item)), proposed(new Command.SubmitJobs(List.of(plain))));
        assertEquals(new Command.Submit(withSource), proposed(sourced));
        assertEquals(
                new Command.Submit(List.of(withSource)), proposed(new Command.SubmitJobsWithSources(List.of(sourced))));
        assertEquals(
                new Command.Submit(withSource.with(Submission.EVAL_PRIORITY, 80)),
                proposed(new Command.SubmitWithPriority(sourced, 80)));
    }

    @Test
    void dispatchesBecomeOneCommand() {
        Command.DispatchJob plain = new Command.DispatchJob(PARENT, new TreeMap<>(Map.of("a", "b")), BYTES, 9_000);
        ChildRequest item = new ChildRequest(PARENT, plain.meta(), BYTES, 9_000);
        ChildRequest urgent = item.with(ChildRequest.PRIORITY, 80);
        Command.DispatchWithPriority named = new Command.DispatchWithPriority(plain, "n", 80);

        assertEquals(new Command.Dispatch(item), proposed(plain));
        assertEquals(new Command.Dispatch(item.named("n")), proposed(new Command.DispatchNamed(plain, "n")));
        assertEquals(new Command.Dispatch(urgent), proposed(new Command.DispatchWithPriority(plain, "", 80)));
        assertEquals(new Command.Dispatch(urgent.named("n")), proposed(named));
        assertEquals(
                new Command.Dispatch(List.of(urgent.named("n"))), proposed(new Command.DispatchJobs(List.of(named))));
        assertEquals(
                "render/dispatch-n",
                new Command.DispatchNamed(plain, "n").child().id());
        assertEquals("render/dispatch-9-9e3779b9", plain.childAt(1).id());
    }

    @Test
    void reportsBecomeOneCommandAndKeepTheirEndings() {
        AllocationId first = new AllocationId(1, 2);
        AllocationId second = new AllocationId(1, 3);
        Command.ReportAllocations reports = new Command.ReportAllocations(
                "n1",
                List.of(
                        new Command.ReportAllocations.Report(first, ClientStatus.RUNNING, Health.HEALTHY),
                        Command.ReportAllocations.Report.ended(second, Outcome.TIMED_OUT)));
        NodeReport report = new NodeReport(
                "n1",
                List.of(
                        new ReportItem(first, ClientStatus.RUNNING, Health.HEALTHY),
                        ReportItem.ended(second, Outcome.TIMED_OUT)));

        assertEquals(Command.Report.of(report), proposed(reports));
        assertEquals(Command.Report.batch(List.of(report)), proposed(new Command.ReportNodes(List.of(reports))));
    }

    @Test
    void theEventOfAScalingBecomesItsOption() {
        Command.ScaleGroup scaling = new Command.ScaleGroup(PARENT, "g", 3, 7, 9);

        assertEquals(scaling.withEvent(BYTES), proposed(new Command.ScaleWithEvent(scaling, BYTES)));
    }

    private static Command proposed(Command command) {
        return new GatewayMessage.Propose(1, command).command();
    }
}
