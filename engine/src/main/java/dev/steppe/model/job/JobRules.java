package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.timetable.Timetable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Validation of jobs ({@code engine/docs/jobs/jobs.md#limits}, {@code engine/docs/reference/job-file.md#regions}). Used
 * when a job is submitted and again by apply: the result depends on the job alone and is in document order. A rule
 * added here would change how old entries are applied: new rules belong to {@code SubmissionRules}, which only new
 * submissions meet.
 */
@Internal
public final class JobRules {
    /** Longest identifier. */
    public static final int NAME_MAX_CHARS = 128;
    /** Longest single text, in UTF-8. */
    static final int TEXT_MAX_BYTES = 65_536;
    /** Longest total of all texts and unread fields of a job, in bytes. */
    public static final int TEXTS_MAX_BYTES = 1 << 20;
    /** Most groups of a job. */
    static final int GROUPS_MAX = 1_000;
    /** Most tasks of a group. */
    static final int TASKS_MAX = 100;
    /** Most constraints of one job, group or task. */
    static final int CONSTRAINTS_MAX = 256;
    /** Most entries of one map. */
    static final int MAP_ENTRIES_MAX = 1_024;
    /** Most datacenter globs of a job or region. */
    static final int DATACENTERS_MAX = 256;
    /** Most regions of a job. */
    static final int REGIONS_MAX = 256;
    /** Most allocations of a job in one region. */
    public static final int COUNT_MAX = 50_000;

    /** Most allocations of an all-at-once job: its plan is one log entry. */
    public static final int ALL_AT_ONCE_MAX = 10_000;
    /** Most allocations of an all-at-once job within narrower bounds than {@link Bounds#WIDEST}. */
    public static final int ALL_AT_ONCE_NARROW_MAX = 4_096;
    /** Most cron expressions of a job. */
    static final int CRONS_MAX = 32;
    /** Longest duration in an update policy: a thousand days. */
    public static final long TIME_MAX_MS = 86_400_000_000L;

    /** The lowest priority of a job or an evaluation. */
    public static final int PRIORITY_MIN = 1;
    /** The highest priority of a job or an evaluation. */
    public static final int PRIORITY_MAX = 100;

    // Checked for each job, also if its template is known.
    private static final FieldPath ID = FieldPath.of("ID");
    private static final FieldPath NAMESPACE = FieldPath.of("Namespace");
    private static final FieldPath NAME = FieldPath.of("Name");
    private static final FieldPath PRIORITY = FieldPath.of("Priority");
    private static final FieldPath META = FieldPath.of("Meta");

    private final Job job;
    private final int allAtOnceMax;
    private final JobProblems problems;
    private final ConditionRules conditions;

    /** Which names and bounds are valid. Apply chooses by the level of its region; all other callers use the widest. */
    public enum Bounds {
        /** Names have only ASCII letters, digits and a few signs. */
        NARROW,
        /**
         * As in Nomad: jobs, groups, tasks, ports and volumes may have nearly any name, the two times of a migration
         * may be equal, and a scaling block may allow more than a group can have.
         */
        WIDE,
        /**
         * Like {@link #WIDE}, with larger all-at-once jobs, and only the size of the whole job bounds a list of
         * dependencies.
         */
        WIDEST
    }

    private JobRules(Job job, ImpossibleConditions review, Bounds bounds) {
        this.job = job;
        allAtOnceMax = bounds == Bounds.WIDEST ? ALL_AT_ONCE_MAX : ALL_AT_ONCE_NARROW_MAX;
        problems = new JobProblems(bounds);
        conditions = new ConditionRules(problems, review, job.type().isOnEveryNode());
    }

    /** The rules that {@code job} violates, in document order, at most 100; empty if the job is valid. */
    public static List<JobProblem> check(Job job) {
        return check(job, ImpossibleConditions.NONE);
    }

    /** The rules that {@code job} violates, plus the conditions that {@code conditions} finds impossible. */
    public static List<JobProblem> check(Job job, ImpossibleConditions conditions) {
        return check(job, conditions, new ValidJobs());
    }

    /**
     * Like {@link #check(Job, ImpossibleConditions)}, but faster for jobs with the template of a job in {@code valid},
     * to which valid jobs are added. Pass the same {@code conditions} each time.
     */
    public static List<JobProblem> check(Job job, ImpossibleConditions conditions, ValidJobs valid) {
        return check(job, conditions, valid, Bounds.WIDEST);
    }

    /**
     * Like {@link #check(Job, ImpossibleConditions, ValidJobs)}, within {@code bounds}, which may only widen between
     * calls with the same {@code valid}.
     */
    public static List<JobProblem> check(Job job, ImpossibleConditions conditions, ValidJobs valid, Bounds bounds) {
        Job sibling = valid.siblingOf(job);
        if (sibling != null && (isRenamed(sibling, job) || hasValidOwnFields(job, bounds))) {
            return List.of();
        }
        JobRules rules = new JobRules(job, conditions, bounds);
        rules.identity();
        rules.places();
        rules.lineage();
        rules.groups();
        rules.counts();
        rules.volume();
        List<JobProblem> problems = rules.problems.problems();
        // The other half of the limit is left for the own fields of a later job with this template.
        if (problems.isEmpty() && rules.problems.textBytes() < TEXTS_MAX_BYTES / 2) {
            valid.add(job);
        }
        return problems;
    }

    /**
     * Whether {@code job} is known to be valid if a job of its template ({@link Job#hasTemplateOf}) was, with less than
     * half of {@link #TEXTS_MAX_BYTES}. If not, {@link #check} finds any problems.
     */
    public static boolean hasValidOwnFields(Job job, Bounds bounds) {
        JobRules rules = new JobRules(job, ImpossibleConditions.NONE, bounds);
        rules.identity();
        rules.problems.texts(META, job.settings().spelledOut());
        rules.problems.opaque(job.opaque());
        rules.lineage();
        return rules.problems.problems().isEmpty() && rules.problems.textBytes() < TEXTS_MAX_BYTES / 2;
    }

    /** Whether {@code job} differs from {@code valid} only in an id that all bounds allow, and that is its name. */
    private static boolean isRenamed(Job valid, Job job) {
        String id = job.key().id();
        boolean isRenamed = id.length() <= NAME_MAX_CHARS
                && id.equals(job.name())
                && job.key().namespace().equals(valid.key().namespace())
                && job.isLike(valid);
        for (int i = 0; isRenamed && i < id.length(); i++) {
            isRenamed = NameKind.isPlain(id.charAt(i)) || id.charAt(i) == '/';
        }
        return isRenamed;
    }

    private void identity() {
        problems.name(ID, job.key().id(), NameKind.JOB);
        problems.name(NAMESPACE, job.key().namespace(), NameKind.PLAIN);
        if (job.name().isEmpty()) {
            problems.add(NAME, "is empty; give it a name, or leave it out to use the ID");
        }
        if (job.name().length() > NAME_MAX_CHARS) {
            problems.add(NAME, "has " + job.name().length() + " characters; it may have at most " + NAME_MAX_CHARS);
        }
        if (hasControlCharacter(job.name())) {
            problems.add(NAME, "has a control character; remove it");
        }
        problems.text(NAME, job.name());
        problems.range(PRIORITY, job.priority(), PRIORITY_MIN, PRIORITY_MAX);
    }

    private static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) == 0x7f) {
                return true;
            }
        }
        return false;
    }

    private void places() {
        datacenters(FieldPath.of("Datacenters"), job.datacenters());
        if (job.multiregion() == null && job.datacenters().isEmpty()) {
            problems.add(FieldPath.of("Datacenters"), "is empty; name at least one, or leave it out to mean all");
        }
        problems.name(FieldPath.of("NodePool"), job.nodePool(), NameKind.PLAIN);
        conditions.constraints(FieldPath.of("Constraints"), job.constraints());
        conditions.preferences(FieldPath.JOB, job.preferences());
        problems.texts(META, job.settings().spelledOut());
        if (job.multiregion() != null) {
            regions(job.multiregion());
        }
        problems.opaque(job.opaque());
    }

    private void datacenters(FieldPath field, List<String> datacenters) {
        problems.length(field, datacenters.size(), DATACENTERS_MAX);
        for (int i = 0; i < datacenters.size(); i++) {
            FieldPath at = field.item(i);
            problems.text(at, datacenters.get(i));
            if (datacenters.get(i).isEmpty()) {
                problems.add(at, "is empty; name a datacenter, or remove it");
            }
        }
    }

    private void regions(Multiregion multiregion) {
        problems.range(FieldPath.of("Multiregion.Strategy.MaxParallel"), multiregion.maxParallel(), 0, Long.MAX_VALUE);
        RolloutStrategy strategy = multiregion.strategy();
        problems.range(FieldPath.of("Multiregion.Strategy.Bake"), strategy.bakeMs(), 0, TIME_MAX_MS);
        if (strategy.commit() == RolloutStrategy.Commit.STRICT && strategy.onFailure() != OnFailure.FAIL_ALL) {
            problems.add(
                    FieldPath.of("Multiregion.Strategy.Commit"),
                    "is strict, which means all regions or none; set OnFailure to fail_all");
        }
        if (job.type().runsToCompletion() && !strategy.equals(RolloutStrategy.of(0, OnFailure.DEFAULT))) {
            // A failure strategy needs deployments to wait for.
            problems.add(
                    FieldPath.of("Multiregion.Strategy"), "is for jobs of type service and system only; remove it");
        }
        List<RegionSpec> regions = multiregion.regions();
        if (regions.isEmpty()) {
            problems.add(
                    FieldPath.of("Multiregion.Regions"), "is empty; name at least one region, or remove the block");
        }
        problems.length(FieldPath.of("Multiregion.Regions"), regions.size(), REGIONS_MAX);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < regions.size(); i++) {
            RegionSpec region = regions.get(i);
            FieldPath at = FieldPath.of("Multiregion.Regions").item(i);
            problems.unique(names, at, region.name(), NameKind.PLAIN);
            problems.range(at.field("Count"), region.count(), 0, COUNT_MAX);
            datacenters(at.field("Datacenters"), region.datacenters());
            if (region.datacenters().isEmpty() && job.datacenters().isEmpty()) {
                problems.add(at.field("Datacenters"), "is empty, and the job has none; name at least one in either");
            }
            problems.texts(at.field("Meta"), region.meta());
            if (!region.nodePool().isEmpty()) {
                problems.name(at.field("NodePool"), region.nodePool(), NameKind.PLAIN);
            }
        }
    }

    private void lineage() {
        Lineage.Periodic periodic = job.lineage().periodic();
        if (periodic != null) {
            if (job.type() == JobType.SYSTEM) {
                problems.add(
                        FieldPath.of("Periodic"), "is for jobs that end, and a system job does not; use type sysbatch");
            }
            if (periodic.crons().isEmpty()) {
                problems.add(FieldPath.of("Periodic.Spec"), "is empty; write a cron expression such as 0 3 * * *");
            }
            problems.length(FieldPath.of("Periodic.Specs"), periodic.crons().size(), CRONS_MAX);
            for (String cron : periodic.crons()) {
                String violation = Timetable.violation(cron);
                if (!violation.isEmpty()) {
                    problems.add(FieldPath.of("Periodic.Spec"), "is no cron expression: " + violation);
                }
            }
            problems.name(FieldPath.of("Periodic.TimeZone"), periodic.timeZone(), NameKind.TIME_ZONE);
        }
        Lineage.Parameterized parameterized = job.lineage().parameterized();
        if (parameterized != null) {
            problems.length(
                    FieldPath.of("ParameterizedJob.MetaRequired"),
                    parameterized.metaRequired().size(),
                    MAP_ENTRIES_MAX);
            problems.length(
                    FieldPath.of("ParameterizedJob.MetaOptional"),
                    parameterized.metaOptional().size(),
                    MAP_ENTRIES_MAX);
            Set<String> keys = new HashSet<>();
            for (String key : parameterized.metaRequired()) {
                problems.text(FieldPath.of("ParameterizedJob.MetaRequired"), key);
                keys.add(key);
            }
            for (String key : parameterized.metaOptional()) {
                problems.text(FieldPath.of("ParameterizedJob.MetaOptional"), key);
                if (keys.contains(key)) {
                    problems.add(
                            FieldPath.of("ParameterizedJob.MetaOptional"),
                            "has a key that is required too; keep one of them");
                }
            }
        }
    }

    private void groups() {
        List<TaskGroup> groups = job.groups();
        if (groups.isEmpty()) {
            problems.add(FieldPath.of("TaskGroups"), "is empty; a job needs at least one group");
        }
        problems.length(FieldPath.of("TaskGroups"), groups.size(), GROUPS_MAX);
        GroupRules rules = new GroupRules(job, problems, conditions);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < groups.size(); i++) {
            FieldPath at = FieldPath.of("TaskGroups").item(i);
            problems.unique(names, at, groups.get(i).name(), NameKind.LABEL);
            rules.check(at, groups.get(i));
        }
    }

    /**
     * Checks that the groups together want at most 50,000 allocations in each region; a group of count 0 has the
     * region's count.
     */
    private void counts() {
        if (job.multiregion() == null) {
            total(FieldPath.of("TaskGroups"), 0, "");
            return;
        }
        for (RegionSpec region : job.multiregion().regions()) {
            total(FieldPath.of("TaskGroups"), region.count(), " in region " + region.name());
        }
    }

    private void total(FieldPath field, int regionCount, String where) {
        long total = 0;
        for (TaskGroup group : job.groups()) {
            total += Math.max(0, group.count() == 0 ? regionCount : group.count());
        }
        if (total > COUNT_MAX) {
            problems.add(field, "ask for " + total + " allocations" + where + "; a job may have at most " + COUNT_MAX);
        } else if (job.allAtOnce() && total > allAtOnceMax) {
            problems.add(
                    field,
                    "ask for " + total + " allocations all at once" + where
                            + "; that many can be placed only if AllAtOnce" + " is left out, or the counts are "
                            + allAtOnceMax + " or less together");
        }
    }

    private void volume() {
        if (problems.textBytes() > TEXTS_MAX_BYTES) {
            problems.add(
                    FieldPath.of("Job"),
                    "has " + problems.textBytes() + " bytes of text; it may have at most " + TEXTS_MAX_BYTES);
        }
    }
}
