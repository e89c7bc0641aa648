package dev.steppe.jobspec;

import dev.steppe.feasible.SubmissionRules;
import dev.steppe.jobspec.Json.Place;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobProblem;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Lineage.Parameterized;
import dev.steppe.model.job.Lineage.PayloadRule;
import dev.steppe.model.job.Lineage.Periodic;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.job.TaskGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a job in Nomad's JSON format, with or without the outer {@code {"Job": …}}; see
 * {@code engine/docs/reference/job-file.md}, The job file. Fills in the defaults of the job's type. Update, migrate and
 * reschedule blocks of the job apply to its groups, which may override them. Fields that Steppe does not interpret are
 * kept with their job, group or task. Fields that a server adds to a job (status, indexes, versions) are dropped, so
 * that a job returned by a server can be submitted again. So are the tokens of whoever submits it: they are secrets,
 * and another token makes no other version.
 */
public final class JobDocumentReader {
    /** Longest document. */
    public static final int MAX_BYTES = JsonText.JOB_MAX_BYTES;
    /** Deepest document, in objects and lists. */
    public static final int MAX_LEVELS = JsonText.DEPTH_MAX;

    private static final int PRIORITY_DEFAULT = 50;
    private static final String[] NOT_KEPT = {
        "Status",
        "StatusDescription",
        "Stable",
        "Version",
        "VersionTag",
        "CreateIndex",
        "ModifyIndex",
        "JobModifyIndex",
        "SubmitTime",
        "NomadTokenID",
        "ConsulToken",
        "VaultToken"
    };

    /** Reading an object takes hundreds of times the memory of its two braces. */
    private static final int OBJECTS_MAX = 50_000;

    private JobDocumentReader() {}

    /** The job in {@code document} (UTF-8, at most 1 MiB), or every problem found in it. */
    public static JobReading read(byte[] document) {
        Json root;
        try {
            root = JsonText.parse(document);
        } catch (JsonText.Refused e) {
            return new JobReading.Refused(List.of(e.problem()));
        }
        if (root instanceof Json.Obj outer) {
            return read(outer.field("Job") instanceof Json.Obj inner ? inner : outer);
        }
        return new JobReading.Refused(
                List.of(DocumentProblem.at("", root.place(), "is " + root.kind() + "; it must be an object")));
    }

    /**
     * The document of which {@link #read(byte[])} made {@code job}, in the form that any server takes: compact, in an
     * outer {@code {"Job": …}}, without comments, and with its {@link SettingFields} in the meta.
     */
    public static String plain(byte[] document, Job job) {
        try {
            Json.Obj outer = (Json.Obj) JsonText.parse(document);
            Json.Obj fields = outer.field("Job") instanceof Json.Obj inner ? inner : outer;
            return "{\"Job\":" + SettingFields.spelledInMeta(fields, job).text() + "}";
        } catch (JsonText.Refused e) {
            throw new IllegalArgumentException("the document was not accepted", e);
        }
    }

    /** The job in {@code document}, without the outer {@code {"Job": …}}, or every problem found in it. */
    public static JobReading read(Json.Obj document) {
        if (objectCount(document) > OBJECTS_MAX) {
            String problem = "has more than " + OBJECTS_MAX + " objects; split it into several jobs";
            return new JobReading.Refused(List.of(DocumentProblem.at("", document.place(), problem)));
        }
        Problems problems = Problems.strict();
        ObjectReader fields = new ObjectReader(document, "", problems);
        if (fields.flag("Stop", false)) {
            fields.problem("Stop", "is true; stop the job instead, or remove it to run the job");
        }
        Job job = job(fields);
        if (job != null && problems.isEmpty()) {
            SettingFields.check(fields, job);
        }
        if (job != null && problems.isEmpty()) {
            for (JobProblem problem : SubmissionRules.check(job)) {
                // The message begins with the field and ends with the position.
                Place place = SourceLocations.of(document, problem.field());
                problems.add(
                        problem.field(),
                        place,
                        problem.sentence().substring(problem.field().length() + 1));
            }
        }
        return job == null || !problems.isEmpty()
                ? new JobReading.Refused(problems.found())
                : new JobReading.Accepted(job, problems.warnings(), literalGroups(document, job.type()));
    }

    private static List<TaskGroup> literalGroups(Json.Obj document, JobType type) {
        if (!TaskPorts.areIn(document)) {
            return List.of();
        }
        ObjectReader job = new ObjectReader(document, "", Problems.strict());
        GroupReader reader = new GroupReader(Policies.ofJob(job, type), true);
        return job.objects("TaskGroups").stream().map(reader::group).toList();
    }

    /** The job that {@code job} describes, not yet checked by {@code SubmissionRules}; null if it has no id. */
    public static @Nullable Job job(ObjectReader job) {
        String id = job.text("ID", "");
        if (id.isEmpty()) {
            job.problem("ID", "is missing; give the job an id");
        }
        String namespace = job.text("Namespace", "default");
        String name = job.text("Name", id);
        JobType type = job.word("Type", JobType.class, JobType.SERVICE);
        job.drop("Stop");
        job.drop(NOT_KEPT);
        int priority = job.count("Priority", 0);
        boolean allAtOnce = job.flag("AllAtOnce", false);
        List<String> datacenters = job.texts("Datacenters", List.of("*"));
        if (datacenters.isEmpty() && (job.problems().isForgiving() || !job.has("Multiregion"))) {
            datacenters = List.of("*");
        }
        var constraints = ConditionReader.constraints(job);
        var preferences = ConditionReader.preferences(job);
        var meta = SettingFields.metaOfJob(job);
        String pool = job.text("NodePool", "");
        GroupReader reader = new GroupReader(Policies.ofJob(job, type), false);
        List<TaskGroup> groups =
                job.objects("TaskGroups").stream().map(reader::group).toList();
        Multiregion multiregion = multiregion(job.object("Multiregion"));
        Lineage lineage = lineage(job);
        SortedMap<String, Json> rest = job.rest();
        for (String part : List.of("Migrate", "ParameterizedJob", "Periodic", "Reschedule", "Update")) {
            ObjectReader block = job.object(part);
            SortedMap<String, Json> restOfPart = block == null ? new TreeMap<>() : block.rest();
            if (!restOfPart.isEmpty()) {
                rest.put(part, new Json.Obj(restOfPart, Place.START));
            }
        }
        if (id.isEmpty()) {
            return null;
        }
        return new Job(
                new JobKey(namespace.isEmpty() ? "default" : namespace, id),
                name.isEmpty() ? id : name,
                priority == 0 ? PRIORITY_DEFAULT : priority,
                allAtOnce,
                datacenters,
                constraints,
                meta,
                groups,
                multiregion,
                UnknownFields.of(CanonicalFields.STORED.of(JobBlocks.JOB, rest)),
                type,
                pool.isEmpty() ? Job.DEFAULT_POOL : pool,
                preferences,
                lineage,
                null);
    }

    /**
     * The job that {@link #read} makes of a short document that differs from that of {@code template} only in
     * {@code ownFields}: its id, name and meta. Null if anything is wrong with these.
     */
    static @Nullable Job instance(Job template, Json.Obj ownFields) {
        Problems problems = Problems.strict();
        ObjectReader fields = new ObjectReader(ownFields, "", problems);
        String id = fields.text("ID", "");
        String name = fields.text("Name", "");
        SortedMap<String, String> meta = fields.textMap("Meta");
        if (id.isEmpty() || !fields.rest().isEmpty() || !problems.isEmpty()) {
            return null;
        }
        Job job = template.instanceAsSpelled(
                new JobKey(template.key().namespace(), id), name.isEmpty() ? id : name, meta);
        boolean isValid = JobRules.hasValidOwnFields(job, JobRules.Bounds.WIDEST)
                && SubmissionRules.checkMeta(job).isEmpty();
        return isValid ? job : null;
    }

    private static Lineage lineage(ObjectReader job) {
        Periodic periodic = null;
        ObjectReader times = job.object("Periodic");
        if (times != null) {
            List<String> crons = new ArrayList<>(times.texts("Specs", List.of()));
            String single = times.text("Spec", "");
            if (!single.isEmpty()) {
                crons.add(0, single);
            }
            String kind = times.keyword("SpecType", "cron");
            if (!kind.equals("cron") && !kind.isEmpty()) {
                times.problem("SpecType", "is " + JsonText.printable(kind) + "; write cron, or leave it out");
            }
            String zone = times.text("TimeZone", "");
            periodic = new Periodic(
                    times.flag("Enabled", true),
                    crons,
                    times.flag("ProhibitOverlap", false),
                    zone.isEmpty() ? "UTC" : zone);
        }
        Parameterized parameterized = null;
        ObjectReader block = job.object("ParameterizedJob");
        if (block != null) {
            parameterized = new Parameterized(
                    block.word("Payload", PayloadRule.class, PayloadRule.OPTIONAL),
                    block.texts("MetaRequired", List.of()),
                    block.texts("MetaOptional", List.of()));
        }
        String parentId = job.text("ParentID", "");
        boolean isDispatched = job.flag("Dispatched", false);
        return periodic == null && parameterized == null && parentId.isEmpty() && !isDispatched
                ? Lineage.NONE
                : new Lineage(periodic, parameterized, parentId, isDispatched);
    }

    private static @Nullable Multiregion multiregion(@Nullable ObjectReader multiregion) {
        if (multiregion == null) {
            return null;
        }
        ObjectReader strategy = multiregion.part("Strategy");
        RolloutStrategy read = new RolloutStrategy(
                strategy.count("MaxParallel", 0),
                choice(strategy, "OnFailure", OnFailure.values(), OnFailure::text),
                choice(strategy, "OnStall", Waiting.values(), Waiting::text),
                choice(strategy, "OnUnreachable", Waiting.values(), Waiting::text),
                strategy.timeMs("Bake", 0),
                choice(strategy, "Approval", Approval.values(), Approval::text),
                choice(strategy, "Commit", Commit.values(), Commit::text));
        strategy.refuseRest();
        List<RegionSpec> regions = new ArrayList<>();
        for (ObjectReader region : multiregion.objects("Regions")) {
            regions.add(new RegionSpec(
                    region.text("Name", ""),
                    region.count("Count", 1),
                    region.texts("Datacenters", List.of()),
                    region.textMap("Meta"),
                    region.text("NodePool", "")));
            region.refuseRest();
        }
        multiregion.refuseRest();
        return new Multiregion(read, regions);
    }

    /** One of {@code values}, of which the first has no text. */
    private static <E> E choice(ObjectReader strategy, String name, E[] values, Function<E, String> textOf) {
        String text = strategy.keyword(name, "");
        List<String> texts = new ArrayList<>();
        for (E constant : values) {
            if (textOf.apply(constant).equals(text)) {
                return constant;
            }
            texts.add(textOf.apply(constant));
        }
        String known = String.join(", ", texts.subList(1, texts.size()));
        strategy.problem(name, "is " + JsonText.printable(text) + "; write " + known + ", or nothing");
        return values[0];
    }

    private static int objectCount(Json value) {
        int count = 0;
        if (value instanceof Json.Obj object) {
            if (object.fields() instanceof FieldMap indexed) {
                return indexed.objectCount();
            }
            count++;
            for (Json field : object.fields().values()) {
                count += objectCount(field);
            }
        } else if (value instanceof Json.Arr list) {
            for (Json item : list.items()) {
                count += objectCount(item);
            }
        }
        return count;
    }
}
