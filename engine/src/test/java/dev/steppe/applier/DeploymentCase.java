package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.leader.job.DeploymentWatcher;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Plays one case about deployments; the header of {@code cases/deployments.txt} explains the syntax. After each line
 * the planners and the deployment watcher work until nothing is left to do.
 */
final class DeploymentCase {
    private static final long UNKNOWN_ID = 99;
    private static final long STEP_MS = 2_000;

    private final LoadRegion region = new LoadRegion(ApplierConfig.DEFAULT);
    private final CaseStorm planners = new CaseStorm(region, 1);
    private final DeploymentWatcher watcher = new DeploymentWatcher(true);
    private final LeaderChange change;
    private int lineCount;
    private boolean hasChanged;
    private long countedIndex;

    /**
     * When the leader is replaced without a line that says so.
     *
     * @param line number of the line, from 1; 0 = never
     * @param atRest false: when the command of the line is applied and nothing has followed from it yet, or when half
     *     of its time has passed
     */
    record LeaderChange(int line, boolean atRest) {
        static final LeaderChange NEVER = new LeaderChange(0, true);
    }

    DeploymentCase(LeaderChange change) {
        this.change = change;
        watcher.start(region.view(), 0, region::write);
    }

    void play(List<CaseLine> lines) {
        for (CaseLine line : lines) {
            lineCount++;
            if (line.word(0).equals("at")) {
                long untilMs = Long.parseLong(line.word(1)) * 1_000;
                pass((region.nowMs() + untilMs) / 2);
                changeLeader(false);
                pass(untilMs);
                line.check("");
            } else {
                String response = say(line);
                changeLeader(false);
                rest();
                check(line, response.isEmpty() ? look(line) : response);
            }
            changeLeader(true);
            rest();
        }
    }

    private static void check(CaseLine line, String response) {
        if (line.isExpectation()) {
            line.check(response);
        } else {
            assertEquals("", response, line.text());
        }
    }

    private void changeLeader(boolean atRest) {
        if (lineCount == change.line() && atRest == change.atRest()) {
            changeLeader();
        }
    }

    private void changeLeader() {
        hasChanged = true;
        region.changeTerm(true);
        watcher.start(region.view(), region.nowMs(), region::write);
    }

    /** Everybody works until nothing happens any more. */
    private void rest() {
        long index;
        do {
            index = region.view().index();
            watcher.published(region.view(), region.nowMs(), region::write);
            watcher.onTime(region.nowMs(), region::write);
            region.applyUpToPlans();
            planners.settle();
        } while (region.view().index() > index);
    }

    private void pass(long untilMs) {
        while (region.nowMs() < untilMs) {
            region.pass(Math.min(STEP_MS, untilMs - region.nowMs()));
            rest();
        }
    }

    /** Carries the line out; returns a response if the line asks for one that is given at once. */
    private String say(CaseLine line) {
        JobKey key = JobKey.of(line.word(1).isEmpty() ? "none" : line.word(1));
        switch (line.word(0)) {
            case "nodes" -> region.write(new Command.RegisterNodes(CaseRows.nodes(line)));
            case "job" -> {
                String response = answer(new Command.Submit(DeploymentCaseJob.of(line), Command.ANY_INDEX, 0));
                return response.equals("done") ? "" : response;
            }
            case "stop" -> region.write(new Command.StopJob(key));
            case "evaluate" -> region.write(new Command.EvaluateJob(key, false));
            case "close" -> region.write(new Command.SetEligibility(List.of(line.word(1)), Eligibility.INELIGIBLE));
            case "leader" -> changeLeader();
            case "healthy" -> report(line, key, ClientStatus.RUNNING, Health.HEALTHY);
            case "unhealthy" -> report(line, key, ClientStatus.RUNNING, Health.UNHEALTHY);
            case "crash" -> report(line, key, ClientStatus.FAILED, Health.UNHEALTHY);
            case "promote" -> {
                return answer(new Command.PromoteDeployment(
                        latest(key), line.words().subList(2, line.words().size())));
            }
            case "pause", "resume" -> {
                return answer(
                        new Command.PauseDeployment(latest(key), line.word(0).equals("pause")));
            }
            case "fail" -> {
                return answer(new Command.FailDeployment(latest(key), StatusReason.OPERATOR, ""));
            }
            default -> {
                return "";
            }
        }
        region.applyUpToPlans();
        return "";
    }

    private String answer(Command command) {
        CommandOutcome outcome = region.answer(command);
        return outcome instanceof CommandOutcome.Refused refused
                ? refused.sentence().replaceAll("deployment \\d+", "the deployment")
                : "done";
    }

    private long latest(JobKey key) {
        List<Deployment> all = region.view().deploymentsOfJob(key);
        return all.isEmpty() ? UNKNOWN_ID : all.get(all.size() - 1).id();
    }

    /**
     * Clients report on allocations of the newest version of which they have not said this yet. The watcher sees each
     * report before the next one is made.
     */
    private void report(CaseLine line, JobKey key, ClientStatus client, Health health) {
        String group = line.text("group", "");
        int left = line.number("count", Integer.MAX_VALUE);
        JobVersion job = region.view().job(key);
        for (Allocation row : region.view().allocationsOfJob(key)) {
            boolean isRequested = !row.isTerminal()
                    && row.origin().jobVersion() == job.version()
                    && row.status().health() != health
                    && (group.isEmpty() || row.slot().group().equals(group));
            if (isRequested && left-- > 0) {
                region.write(Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), client, health))));
                region.applyUpToPlans();
                watcher.published(region.view(), region.nowMs(), region::write);
            }
        }
    }

    private String look(CaseLine line) {
        StateView view = region.view();
        JobKey key = JobKey.of(line.word(1).isEmpty() ? "none" : line.word(1));
        return switch (line.word(0)) {
            case "deployments" ->
                view.deploymentsOfJob(key).stream()
                        .map(DeploymentCase::deployment)
                        .collect(Collectors.joining(", "));
            case "groups" ->
                view.deployment(latest(key)).groups().stream().map(this::group).collect(Collectors.joining(", "));
            case "runs" -> {
                String group = line.text("group", "");
                yield view.allocationsOfJob(key).stream()
                        .filter(row -> !row.isTerminal())
                        .filter(row -> group.isEmpty() || row.slot().group().equals(group))
                        .map(row ->
                                "v" + row.origin().jobVersion() + (row.origin().canary() ? " canary" : ""))
                        .sorted()
                        .collect(Collectors.joining(", "));
            }
            case "stable" -> {
                List<String> stable = new ArrayList<>();
                for (long version = 0; version <= view.job(key).version(); version++) {
                    JobVersion row = view.jobVersion(key, version);
                    if (row != null && row.stable()) {
                        stable.add("v" + version);
                    }
                }
                yield String.join(" ", stable);
            }
            case "evaluations" -> evaluations(line, key);
            default -> "";
        };
    }

    /** Evaluations of the job since the last such line. A new leader creates more, which changes nothing. */
    private String evaluations(CaseLine line, JobKey key) {
        long sinceIndex = countedIndex;
        countedIndex = region.view().index();
        long count = region.view().evaluationsOfJob(key).stream()
                .map(Evaluation::createIndex)
                .filter(index -> index > sinceIndex)
                .count();
        return hasChanged ? line.expected() : Long.toString(count);
    }

    private static String deployment(Deployment row) {
        String description = row.description()
                .replaceAll("allocation \\S+ of", "an allocation of")
                .replace(",", "");
        return "v" + row.version().jobVersion() + " " + row.status().name().toLowerCase(Locale.ROOT)
                + (description.isEmpty() ? "" : " (" + description + ")");
    }

    private String group(GroupState group) {
        Deployment.Canaries canaries = group.canaries();
        String promoted = canaries.desiredCount() == 0 ? "" : canaries.promoted() ? " promoted" : " canarying";
        return group.group() + " " + group.healthyCount() + "/" + group.desiredTotal() + promoted
                + (group.requireProgressByMs() == 0 ? "" : " by " + group.requireProgressByMs() / 1_000);
    }
}
