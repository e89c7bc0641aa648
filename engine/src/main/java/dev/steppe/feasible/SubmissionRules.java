package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.job.ImpossibleConditions;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobProblem;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.SettingRules;
import dev.steppe.model.job.SettingSet;
import dev.steppe.model.job.StrategyFields;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.ValidJobs;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rules for submitted jobs: {@link JobRules}, each condition must be satisfiable, this JDK must know the time zone, and
 * the options in the meta must be valid. Apply checks only {@link JobRules}, so stored jobs stay valid.
 */
public final class SubmissionRules {
    private static final String TIME_ZONE = "Periodic.TimeZone";
    private static final ImpossibleConditions SATISFIABILITY = new Satisfiability();

    private SubmissionRules() {}

    /** The rules that a new job violates, in document order, at most 100; empty if it may be submitted. */
    public static List<JobProblem> check(Job job) {
        return check(job, null, new ValidJobs());
    }

    /** The rules that a job violates which replaces {@code stored}, whose conditions and time zone it may keep. */
    static List<JobProblem> check(Job job, @Nullable Job stored) {
        return check(job, stored, new ValidJobs());
    }

    private static List<JobProblem> check(Job job, @Nullable Job stored, ValidJobs valid) {
        List<JobProblem> problems = withTimeZone(JobRules.check(job, SATISFIABILITY, valid), job, "");
        if (!problems.isEmpty() && stored != null) {
            problems = withTimeZone(JobRules.check(job, new Kept(stored)), job, timeZoneOf(stored));
        }
        return problems.isEmpty() ? checkMeta(job) : problems;
    }

    /**
     * The rules that an otherwise valid job violates by the options in its meta. Apply checks them for the meta of a
     * dispatch, so another rule for the job's own meta needs a level.
     */
    public static List<JobProblem> checkMeta(Job job) {
        JobProblem problem = SettingRules.check(job);
        if (problem != null) {
            return List.of(problem);
        }
        String violation = memberLossViolation(job);
        if (!violation.isEmpty()) {
            return List.of(new JobProblem("Meta", "Meta sets " + MemberLoss.META_KEY + violation));
        }
        violation = SettingSet.mayHaveSettings(job.meta()) ? topologyViolation(job) : "";
        return violation.isEmpty() ? checkStrategy(job) : List.of(new JobProblem("Meta", "Meta " + violation));
    }

    private static String topologyViolation(Job job) {
        boolean isRequired = job.meta().containsKey(Topology.REQUIRE_KEY);
        if (isRequired && job.meta().containsKey(Topology.PREFER_KEY)) {
            return "sets both " + Topology.REQUIRE_KEY + " and " + Topology.PREFER_KEY + "; keep one of them";
        }
        String key = isRequired ? Topology.REQUIRE_KEY : Topology.PREFER_KEY;
        String attribute = job.meta().get(key);
        if (attribute == null) {
            return "";
        } else if (!job.isGang()) {
            return "sets " + key + whyNoGang(job);
        }
        String violation = whyNoAttribute(attribute);
        return violation.isEmpty() ? "" : "has a " + key + " that " + violation;
    }

    /**
     * Why a {@link Topology} cannot have this attribute, as the text that follows the name of its field; empty if it
     * can.
     */
    public static String whyNoAttribute(String attribute) {
        return attribute.isEmpty()
                ? "is empty; name an attribute, such as ${meta.rack}"
                : SATISFIABILITY.ofTarget(attribute);
    }

    private static String memberLossViolation(Job job) {
        for (int i = 0; i < job.groups().size(); i++) {
            TaskGroup group = job.groups().get(i);
            if (setsMemberLoss(group)) {
                return " in group " + group.name() + ", but it concerns all groups; set it in the meta of the job";
            }
        }
        String text = job.meta().get(MemberLoss.META_KEY);
        if (text == null) {
            return "";
        }
        if (!text.equals(MemberLoss.REPLACE.text()) && !text.equals(MemberLoss.RESTART.text())) {
            return " to an unknown value; write replace or restart";
        }
        return whyNoGang(job);
    }

    /** Why the job cannot have the settings of a gang, as a clause that begins with a comma; empty if it can. */
    public static String whyNoGang(Job job) {
        if (job.type().isOnEveryNode()) {
            return ", which is for jobs of type service and batch only; remove it";
        }
        return job.allAtOnce() ? "" : ", which needs AllAtOnce; set all_at_once = true, or remove it";
    }

    private static boolean setsMemberLoss(TaskGroup group) {
        boolean isSet = group.meta().containsKey(MemberLoss.META_KEY);
        for (int i = 0; i < group.tasks().size(); i++) {
            isSet |= group.tasks().get(i).meta().containsKey(MemberLoss.META_KEY);
        }
        return isSet;
    }

    private static List<JobProblem> checkStrategy(Job job) {
        if (job.multiregion() == null) {
            return List.of();
        }
        try {
            Job whole = StrategyFields.NONE.complete(job);
            return whole.equals(job)
                    ? List.of()
                    : JobRules.check(whole).stream()
                            .map(problem -> ofMeta(problem.sentence()))
                            .toList();
        } catch (IllegalArgumentException wrongMeta) {
            return List.of(ofMeta(String.valueOf(wrongMeta.getMessage())));
        }
    }

    private static JobProblem ofMeta(String violation) {
        return new JobProblem("Meta", "Meta sets an invalid strategy: " + violation);
    }

    private static List<JobProblem> withTimeZone(List<JobProblem> others, Job job, String keptTimeZone) {
        List<JobProblem> problems = others;
        String timeZone = timeZoneOf(job);
        String violation = timeZone.equals(keptTimeZone) ? "" : TimeZones.violation(timeZone);
        if (!violation.isEmpty()) {
            problems = new ArrayList<>(problems);
            problems.add(new JobProblem(TIME_ZONE, TIME_ZONE + " " + violation));
        }
        return problems;
    }

    /** The job's time zone; empty if the job is not periodic. */
    private static String timeZoneOf(Job job) {
        Lineage.Periodic periodic = job.lineage().periodic();
        return periodic == null ? "" : periodic.timeZone();
    }

    /** Why {@code job} cannot replace {@code stored}, as a message about the first violation; empty if it can. */
    public static String refusal(Job job, @Nullable Job stored) {
        return refusal(job, stored, new ValidJobs());
    }

    /**
     * Like {@link #refusal(Job, Job)}, but faster for jobs that resemble a job in {@code valid}, which only this method
     * may fill.
     */
    public static String refusal(Job job, @Nullable Job stored, ValidJobs valid) {
        List<JobProblem> problems = check(job, stored, valid);
        if (problems.isEmpty()) {
            return "";
        }
        String more = problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more)";
        return problems.get(0).sentence() + more;
    }

    /** Accepts conditions and targets that the stored job already has. */
    private static final class Kept implements ImpossibleConditions {
        private final Set<Constraint> conditions = new HashSet<>(); // look-up only, never iterated
        private final Set<String> targets = new HashSet<>(); // look-up only, never iterated

        Kept(Job stored) {
            conditions.addAll(stored.constraints());
            add(stored.preferences());
            for (TaskGroup group : stored.groups()) {
                conditions.addAll(group.constraints());
                add(group.preferences());
                for (NetworkAsk.Port port : group.needs().network().ports()) {
                    targets.add(port.hostNetwork());
                }
                group.tasks().forEach(this::add);
            }
        }

        private void add(Preferences preferences) {
            preferences.affinities().forEach(affinity -> conditions.add(affinity.condition()));
            preferences.spreads().forEach(spread -> targets.add(spread.attribute()));
        }

        private void add(Task task) {
            conditions.addAll(task.constraints());
            task.affinities().forEach(affinity -> conditions.add(affinity.condition()));
            for (DeviceAsk device : task.needs().devices()) {
                conditions.addAll(device.constraints());
                device.affinities().forEach(affinity -> conditions.add(affinity.condition()));
            }
        }

        @Override
        public @Nullable Violation ofCondition(Constraint condition, Subject subject) {
            return conditions.contains(condition) ? null : SATISFIABILITY.ofCondition(condition, subject);
        }

        @Override
        public String ofTarget(String target) {
            return targets.contains(target) ? "" : SATISFIABILITY.ofTarget(target);
        }
    }
}
