package dev.steppe.applier;

import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.Shard;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Runs one case with a region; the header of {@code cases/region.txt} explains the syntax. */
final class RegionCase {
    private final Map<Integer, CasePlanner> slots = new TreeMap<>();
    private LoadRegion region = new LoadRegion(ApplierConfig.DEFAULT);

    void play(List<CaseLine> lines) {
        for (CaseLine line : lines) {
            boolean isSlot = Character.isDigit(line.word(0).charAt(0));
            line.check(isSlot ? slot(line, Integer.parseInt(line.word(0))) : say(line));
        }
    }

    private String slot(CaseLine line, int number) {
        CasePlanner slot = slots.computeIfAbsent(
                number, unused -> new CasePlanner(new Planner(new PlannerConfig(Shard.WHOLE, 4_096, 16)), region));
        return switch (line.word(1)) {
            case "leases" -> slot.lease();
            case "plans" -> slot.plan(line.has("again"));
            case "submits" -> {
                slot.submit();
                region.applyUpToPlans();
                String told = told();
                yield told.isEmpty() ? "in flight" : told;
            }
            case "concludes" -> slot.conclude();
            default -> throw new IllegalArgumentException(line.text());
        };
    }

    private String say(CaseLine line) {
        return switch (line.word(0)) {
            case "applier", "commits", "loses", "log", "term", "at", "settle", "storm" -> lead(line);
            case "jobs" -> {
                for (int i = 0; i < Integer.parseInt(line.word(1)); i++) {
                    region.writeFirst(new Command.Submit(CaseRows.job(line, "j" + i), Command.ANY_INDEX, 0));
                }
                yield "";
            }
            case "job", "stop", "purge", "evaluate", "promote", "preemption", "oversubscription" -> order(line);
            case "runs", "holds", "health", "versions", "racks", "evaluations", "deployments", "closed" -> look(line);
            default -> fleet(line);
        };
    }

    private String lead(CaseLine line) {
        switch (line.word(0)) {
            case "applier" ->
                region = new LoadRegion(new ApplierConfig(
                        line.number("plans", 256),
                        4_096,
                        line.number("entries", 4),
                        new ApplierConfig.Closing(line.number("refusals", 0), line.number("within", 0))));
            case "commits" -> {
                region.applyUpToPlans();
                region.applyNext();
                region.applyUpToPlans();
                region.listen();
                region.flush();
                region.applyUpToPlans();
            }
            case "loses" -> region.losePlans();
            case "term" -> region.changeTerm(line.has("kept"));
            case "at" -> {
                region.pass(Long.parseLong(line.word(1)) - region.nowMs());
                region.applyUpToPlans();
            }
            case "log" -> {
                return Long.toString(region.planEntryCount());
            }
            default -> {
                return new CaseStorm(region, line.number("planners", 1)).settle();
            }
        }
        return told();
    }

    /** The responses to planners, in the order of their numbers. */
    private String told() {
        List<String> told = new ArrayList<>();
        slots.forEach((number, slot) -> {
            String response = slot.takeResponse();
            if (!response.isEmpty()) {
                told.add(number + " " + response);
            }
        });
        return String.join(", ", told);
    }

    private String order(CaseLine line) {
        JobKey key = JobKey.of(line.word(1).isEmpty() ? "none" : line.word(1));
        SchedulerConfig.Preemption everybody = new SchedulerConfig.Preemption(true, true, true, true);
        region.writeFirst(
                switch (line.word(0)) {
                    case "job" -> new Command.Submit(CaseRows.job(line, line.word(1)), Command.ANY_INDEX, 0);
                    case "stop" -> new Command.StopJob(key);
                    case "purge" -> new Command.PurgeJob(key, 0);
                    case "evaluate" -> new Command.EvaluateJob(key, false);
                    case "promote" -> {
                        List<Deployment> all = region.view().deploymentsOfJob(key);
                        yield new Command.PromoteDeployment(
                                all.get(all.size() - 1).id(), List.of());
                    }
                    default ->
                        new Command.SetSchedulerConfig(new SchedulerConfig(
                                SchedulerConfig.Algorithm.BINPACK,
                                everybody,
                                line.word(0).equals("oversubscription") && !line.has("off"),
                                false,
                                false));
                });
        return "";
    }

    private String fleet(CaseLine line) {
        String word = line.word(0).toUpperCase(Locale.ROOT);
        if (word.equals("FAILS")) {
            for (Allocation row : region.view().allocationsOfJob(JobKey.of(line.word(1)))) {
                if (!row.isTerminal() && row.nodeId().equals(line.word(2))) {
                    region.writeFirst(Command.Report.of(
                            row.nodeId(), List.of(new ReportItem(row.id(), ClientStatus.FAILED, Health.UNHEALTHY))));
                }
            }
            return "";
        }
        if (word.equals("NODE")) {
            region.writeFirst(new Command.RegisterNodes(CaseRows.nodes(line)));
            return "";
        }
        List<String> ids = CaseRows.nodeIds(line.word(1));
        boolean isOpening = List.of("ELIGIBLE", "INELIGIBLE", "DRAINING").contains(word);
        region.writeFirst(
                isOpening
                        ? new Command.SetEligibility(ids, NodeRow.Eligibility.valueOf(word))
                        : new Command.SetNodeStatus(ids, NodeStatus.valueOf(word)));
        return "";
    }

    private String look(CaseLine line) {
        StateView view = region.view();
        JobKey key = JobKey.of(line.word(1).isEmpty() ? "none" : line.word(1));
        return switch (line.word(0)) {
            case "runs" -> ofLive(key, Allocation::nodeId);
            case "holds" -> ofLive(key, RegionCase::held);
            case "versions" -> ofLive(key, row -> Long.toString(row.origin().jobVersion()));
            case "health" -> health(line, key);
            case "racks" -> racks(key);
            case "evaluations" -> {
                List<String> rows = new ArrayList<>();
                for (Evaluation row : view.evaluationsOfJob(key)) {
                    rows.add(row.trigger().text() + " " + row.status().name().toLowerCase(Locale.ROOT));
                }
                yield String.join(", ", rows);
            }
            case "deployments" -> {
                List<String> rows = new ArrayList<>();
                view.deploymentsOfJob(key).forEach(row -> rows.add(deployment(row)));
                yield String.join(", ", rows);
            }
            default -> String.join(" ", region.closedNodes);
        };
    }

    private String ofLive(JobKey key, Function<Allocation, String> word) {
        return String.join(
                " ",
                region.view().allocationsOfJob(key).stream()
                        .filter(row -> !row.isTerminal())
                        .map(word)
                        .sorted()
                        .toList());
    }

    private static String held(Allocation row) {
        List<String> parts = new ArrayList<>();
        row.held().ports().forEach(port -> parts.add("port=" + port.number()));
        row.held().cores().forEach(core -> parts.add("core=" + core));
        row.held().devices().forEach(device -> parts.add("gpu=" + String.join("+", device.instances())));
        if (row.held().memoryMaxMb() != 0) {
            parts.add("memory-max=" + row.held().memoryMaxMb());
        }
        return parts.isEmpty() ? "nothing" : String.join(",", parts);
    }

    /** With {@code good} or {@code bad} every client first reports that health. */
    private String health(CaseLine line, JobKey key) {
        if (line.has("good") || line.has("bad")) {
            for (Allocation row : region.view().allocationsOfJob(key)) {
                if (!row.isTerminal()) {
                    Health health = line.has("good") ? Health.HEALTHY : Health.UNHEALTHY;
                    region.writeFirst(Command.Report.of(
                            row.nodeId(), List.of(new ReportItem(row.id(), ClientStatus.RUNNING, health))));
                }
            }
        }
        return ofLive(key, row -> row.status().health().name().toLowerCase(Locale.ROOT));
    }

    /** The fewest and the most allocations on one rack. */
    private String racks(JobKey key) {
        Map<String, Integer> counts = new TreeMap<>();
        StateView view = region.view();
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            counts.putIfAbsent(view.nodeAt(ordinal).node().attributes().getOrDefault("rack", ""), 0);
        }
        for (Allocation row : view.allocationsOfJob(key)) {
            NodeRow node = view.node(row.nodeId());
            if (node != null) {
                counts.merge(node.node().attributes().getOrDefault("rack", ""), 1, Integer::sum);
            }
        }
        return counts.values().stream().mapToInt(Integer::intValue).min().orElse(0) + " to "
                + counts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    }

    private static String deployment(Deployment row) {
        Deployment.GroupState group = row.groups().get(0);
        String canaries = group.canaries().desiredCount() == 0
                ? ""
                : " canaries=" + group.canaries().placed().size() + "/"
                        + group.canaries().desiredCount();
        return "v" + row.version().jobVersion() + " " + row.status().name().toLowerCase(Locale.ROOT) + " placed="
                + group.placedCount() + "/" + group.desiredTotal() + canaries;
    }
}
