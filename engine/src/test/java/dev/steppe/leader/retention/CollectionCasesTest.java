package dev.steppe.leader.retention;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateSamples;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the cases about garbage collection; the header of {@code cases/collection.txt} explains the syntax. */
final class CollectionCasesTest {
    @TestFactory
    Stream<DynamicTest> cases() throws IOException {
        return CaseFile.tests("collection.txt", lines -> {
            Play play = new Play();
            lines.forEach(line -> line.check(play.say(line)));
        });
    }

    /** A region with one node and a collector with the default retention. */
    private static final class Play {
        private static final String NODE = "n0";

        private final EngineWorld region = new EngineWorld();
        private final Planner planner = new Planner(PlannerConfig.DEFAULT);
        private final GarbageCollector collector = new GarbageCollector(Retention.DEFAULT);

        private Play() {
            region.nodes(EngineWorld.node(NODE, 1_000_000));
            collector.start(region.view(), region.nowMs());
        }

        private String say(CaseLine line) {
            String response = "";
            JobKey job = JobKey.of(line.words().size() > 1 ? line.word(1) : NODE);
            switch (line.word(0)) {
                case "job" -> region.apply(new Command.Submit(job(line), Command.ANY_INDEX, 0));
                case "stop" -> region.apply(new Command.StopJob(job));
                case "purge" -> region.apply(new Command.PurgeJob(job, 0));
                case "tag" -> region.apply(new Command.TagVersion(job, 0, "golden"));
                case "client" -> report(job, ClientStatus.valueOf(line.word(2).toUpperCase(Locale.ROOT)));
                case "close" -> setEligibility(NodeRow.Eligibility.INELIGIBLE);
                case "open" -> {
                    setEligibility(NodeRow.Eligibility.ELIGIBLE);
                    region.view().forEachOpenEvaluation(this::plan);
                }
                case "pass" -> pass(CaseLine.ms(line.word(1)));
                case "rows" -> response = rows(job);
                default -> throw new IllegalArgumentException(line.text());
            }
            settle();
            return response;
        }

        private static Job job(CaseLine line) {
            JobType type = line.oneOf(JobType.class, JobType.SERVICE);
            int attempts = line.number("attempts", 0);
            Reschedule policy = attempts > 0
                    ? new Reschedule(attempts, line.ms("within", 0), 5_000, Reschedule.Growth.CONSTANT, 0, false)
                    : type == JobType.BATCH ? Reschedule.OF_BATCH : Reschedule.OF_SERVICE;
            Job plain = StateSamples.job(line.word(1), line.number("count", 1), line.number("cpu", 10));
            Job job = plain.withType(type)
                    .withGroups(
                            List.of(plain.groups().get(0).withReschedule(policy).withUpdate(Update.NONE)));
            Lineage.Periodic yearly = new Lineage.Periodic(true, List.of("@yearly"), false, "UTC");
            return line.has("periodic") ? job.withLineage(new Lineage(yearly, null, "", false)) : job;
        }

        private void report(JobKey job, ClientStatus status) {
            region.view().allocationsOfJob(job).stream()
                    .filter(row -> !row.status().client().isTerminal())
                    .forEach(row -> region.report(row, status, Health.UNKNOWN));
        }

        private void setEligibility(NodeRow.Eligibility eligibility) {
            region.apply(new Command.SetEligibility(List.of(NODE), eligibility));
        }

        /** Advances the time a minute at a time. */
        private void pass(long ms) {
            for (long passedMs = 0; passedMs < ms; passedMs += 60_000) {
                region.pass(60_000);
                region.apply(new Command.SetSchedulerConfig(SchedulerConfig.DEFAULT)); // The view has the time.
                settle();
                collector.published(region.view());
                while (collector.nextDeadlineMs() <= region.nowMs()) {
                    collector.onTime(
                            region.nowMs(), command -> collector.onOutcome(region.apply(command), region.nowMs()));
                    collector.published(region.view());
                }
            }
        }

        private String rows(JobKey job) {
            return region.view().allocationsOfJob(job).size()
                    + " allocations, "
                    + region.view().evaluationsOfJob(job).size()
                    + " evaluations, "
                    + (region.view().job(job) == null ? "no job" : "the job");
        }

        /** Plans every evaluation that is due. */
        private void settle() {
            List<Evaluation> due = new ArrayList<>();
            do {
                due.clear();
                region.view().forEachOpenEvaluation(due::add);
                due.removeIf(evaluation ->
                        evaluation.status() == Evaluation.Status.BLOCKED || evaluation.waitUntilMs() > region.nowMs());
                due.forEach(this::plan);
            } while (!due.isEmpty());
        }

        private void plan(Evaluation evaluation) {
            EvaluationRun run = new EvaluationRun(planner, evaluation, 0);
            Step step = run.plan(region.view());
            while (!(step instanceof Step.Conclude)) {
                if (step instanceof Step.Submit submit) {
                    region.commit(submit.plan());
                    step = run.answered(PlanOutcome.FULL, region.view().index());
                } else {
                    step = run.plan(region.view());
                }
            }
            Step.Conclude end = (Step.Conclude) step;
            region.apply(new Command.ConcludeEvaluations(
                    EngineWorld.TERM,
                    List.of(new Command.ConcludeEvaluations.Conclusion(
                            evaluation.id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting()))));
        }
    }
}
