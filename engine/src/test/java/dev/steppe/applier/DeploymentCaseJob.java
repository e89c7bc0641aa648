package dev.steppe.applier;

import dev.steppe.cases.CaseLine;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads a job in the syntax of {@code cases/deployments.txt}. */
final class DeploymentCaseJob {
    private static final Pattern GROUPS = Pattern.compile(" \\| ");

    private DeploymentCaseJob() {}

    static Job of(CaseLine line) {
        List<TaskGroup> groups = new ArrayList<>();
        List<String> parts =
                GROUPS.splitAsStream(String.join(" ", line.words())).toList();
        for (String part : parts.subList(1, parts.size())) {
            CaseLine words = CaseLine.of(part);
            groups.add(group(words, line.text("release", "a")));
            words.checkRead();
        }
        JobType type = line.oneOf(JobType.class, JobType.SERVICE);
        return Job.of(line.word(1), groups.toArray(TaskGroup[]::new)).withType(type);
    }

    private static TaskGroup group(CaseLine line, String release) {
        TreeMap<String, String> env = new TreeMap<>();
        env.put("RELEASE", release);
        Update update = Update.DEFAULT.toBuilder()
                .maxParallel(line.number("mp", 1))
                .minHealthyTimeMs(line.number("min-healthy", 1_000))
                .healthyDeadlineMs(2_000)
                .progressDeadlineMs(line.number("deadline", 60) * 1_000L)
                .canary(line.number("canary", 0))
                .autoPromote(line.has("auto-promote"))
                .autoRevert(line.has("auto-revert"))
                .health(line.oneOf(HealthSource.class, HealthSource.CHECKS))
                .build();
        int attempts = line.number("attempts", -1);
        Reschedule reschedule =
                new Reschedule(Math.max(0, attempts), 3_600_000, 5_000, Reschedule.Growth.CONSTANT, 0, attempts < 0);
        String closedNode = line.text("not-on", "");
        List<Constraint> constraints =
                closedNode.isEmpty() ? List.of() : List.of(new Constraint("${node.unique.id}", "!=", closedNode));
        TaskGroup group = TaskGroup.of(
                        line.word(0),
                        line.number("count", 1),
                        Task.of("server", "exec", 100, 100).withEnv(env))
                .withUpdate(update)
                .withConstraints(constraints);
        return group.withLoose(Opaque.of(line.text("check", ""))).withReschedule(reschedule);
    }
}
