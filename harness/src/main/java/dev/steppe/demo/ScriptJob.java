package dev.steppe.demo;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.timetable.Timetable;
import dev.steppe.text.DurationText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The job that a script submits: one group with the count of its region. The name of the job is the release. Settings
 * have the names of a job file in HCL.
 */
final class ScriptJob {
    static final JobKey KEY = JobKey.of("app");
    static final String GROUP = "web";

    private static final int DIGITS_MAX = 6;
    private static final List<String> SETTINGS = List.of(
            "approval",
            "auto_promote",
            "auto_revert",
            "bake",
            "canary",
            "commit",
            "count",
            "cron",
            "in_place",
            "max_parallel",
            "min_healthy_time",
            "on_failure",
            "on_stall",
            "on_unreachable",
            "parameterized",
            "progress_deadline",
            "regions",
            "type");

    private final List<String> regions;
    private final SortedMap<String, Integer> counts;
    private final double speed;
    private String environment = "";

    /**
     * @param counts of the regions, by name
     * @param speed divides all durations
     */
    ScriptJob(List<String> regions, SortedMap<String, Integer> counts, double speed) {
        this.regions = regions;
        this.counts = counts;
        this.speed = speed;
    }

    /**
     * The job as it is submitted; {@code IllegalArgumentException} with a message about a wrong setting. Allocations
     * are replaced by those of the next release, unless {@code in_place} is set.
     */
    Job submission(String release, SortedMap<String, String> settings) {
        for (String name : settings.keySet()) {
            if (!SETTINGS.contains(name)) {
                throw new IllegalArgumentException(
                        "the job has no setting '" + name + "'; there are " + String.join(", ", SETTINGS));
            }
        }
        environment = settings.containsKey("in_place") ? environment : release;
        TreeMap<String, String> env = new TreeMap<>();
        env.put("RELEASE", environment);
        Task task = Task.of("server", "exec", 100, 64).withEnv(env);
        TaskGroup group = TaskGroup.of(GROUP, count(settings, "count", 0), task).withUpdate(update(settings));
        return Job.of(KEY.id(), group)
                .withName(release)
                .withMultiregion(new Multiregion(strategy(settings), listed(settings)))
                .withType(choice(settings, "type", JobType.values(), JobType::text))
                .withLineage(lineage(settings));
    }

    private static Lineage lineage(SortedMap<String, String> settings) {
        String cron = settings.get("cron");
        if (cron != null && !Timetable.violation(cron).isEmpty()) {
            throw new IllegalArgumentException("cron must be one word such as @hourly, not '" + cron + "'");
        }
        return new Lineage(
                cron == null ? null : new Lineage.Periodic(true, List.of(cron), false, "UTC"),
                settings.containsKey("parameterized")
                        ? new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of())
                        : null,
                "",
                false);
    }

    private List<RegionSpec> listed(SortedMap<String, String> settings) {
        String names = settings.getOrDefault("regions", "");
        List<RegionSpec> listed = new ArrayList<>();
        for (String name : names.isEmpty() ? regions : ScriptReader.parts(names, ',')) {
            Integer count = counts.get(name);
            if (count == null) {
                throw new IllegalArgumentException(
                        "there is no region '" + name + "'; there are " + String.join(", ", regions));
            }
            listed.add(new RegionSpec(name, count, List.of(), new TreeMap<>()));
        }
        return listed;
    }

    private RolloutStrategy strategy(SortedMap<String, String> settings) {
        return new RolloutStrategy(
                count(settings, "max_parallel", 0),
                choice(settings, "on_failure", OnFailure.values(), OnFailure::text),
                choice(settings, "on_stall", Waiting.values(), Waiting::text),
                choice(settings, "on_unreachable", Waiting.values(), Waiting::text),
                durationMs(settings, "bake", "0"),
                choice(settings, "approval", Approval.values(), Approval::text),
                choice(settings, "commit", Commit.values(), Commit::text));
    }

    private Update update(SortedMap<String, String> settings) {
        long healthyMs = durationMs(settings, "min_healthy_time", "10s");
        long progressMs = durationMs(settings, "progress_deadline", "10m");
        if (progressMs > 0 && progressMs < healthyMs + 2) {
            throw new IllegalArgumentException("progress_deadline must be longer than min_healthy_time, or 0");
        }
        return Update.DEFAULT.toBuilder()
                .maxParallel(Integer.MAX_VALUE)
                .minHealthyTimeMs(healthyMs)
                .healthyDeadlineMs(progressMs == 0 ? healthyMs * 2 + 1 : (healthyMs + progressMs) / 2)
                .progressDeadlineMs(progressMs)
                .autoRevert(settings.containsKey("auto_revert"))
                .canary(count(settings, "canary", 0))
                .autoPromote(settings.containsKey("auto_promote"))
                .build();
    }

    private long durationMs(SortedMap<String, String> settings, String name, String defaultValue) {
        String text = settings.getOrDefault(name, defaultValue);
        long nanos = DurationText.nanosOf(text);
        if (nanos < 0) {
            throw new IllegalArgumentException(name + " must be a duration such as 90s or 10m, not '" + text + "'");
        }
        return scaledMs(TimeUnit.NANOSECONDS.toMillis(nanos), speed);
    }

    /** A duration divided by {@code speed}; at least 1 ms, unless it is 0. */
    static long scaledMs(long durationMs, double speed) {
        return durationMs == 0 ? 0 : Math.max(1, Math.round(durationMs / speed));
    }

    private static int count(SortedMap<String, String> settings, String name, int defaultValue) {
        String text = settings.getOrDefault(name, String.valueOf(defaultValue));
        if (text.isEmpty() || text.length() > DIGITS_MAX || text.chars().anyMatch(c -> c < '0' || c > '9')) {
            throw new IllegalArgumentException(name + " must be a number from 0 up, not '" + text + "'");
        }
        return Integer.parseInt(text);
    }

    private static <E> E choice(
            SortedMap<String, String> settings, String name, E[] values, Function<E, String> textOf) {
        String text = settings.get(name);
        List<String> texts = Arrays.stream(values)
                .map(textOf)
                .filter(word -> !word.isEmpty())
                .toList();
        if (text == null) {
            return values[0];
        }
        for (E constant : values) {
            if (textOf.apply(constant).equals(text) && !text.isEmpty()) {
                return constant;
            }
        }
        throw new IllegalArgumentException(name + " must be " + String.join(" or ", texts) + ", not '" + text + "'");
    }
}
