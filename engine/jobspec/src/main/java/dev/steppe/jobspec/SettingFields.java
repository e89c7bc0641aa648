package dev.steppe.jobspec;

import dev.steppe.feasible.SubmissionRules;
import dev.steppe.model.job.AmountMeta;
import dev.steppe.model.job.Coordination;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.LossMeta;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.SchedulingMeta;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The fields for dependencies, member loss, topology, scored disk, the bound on losses, amounts and limits, which Nomad
 * lacks. Its tools drop them and earlier releases ignore them, so a job is shown and sent on with their spelling in
 * {@code Meta}. A document may have both forms of a setting if they agree.
 */
public final class SettingFields {
    private static final String AFTER = "After";
    private static final String ON_MEMBER_LOSS = "OnMemberLoss";
    private static final String TOPOLOGY = "Topology";
    private static final String REQUIRE = "Require";
    private static final String PREFER = "Prefer";
    private static final String SCORED = "Scored";
    private static final String MAX_LOSSES = "MaxLosses";
    private static final String AMOUNTS = "Amounts";
    private static final String LIMITS = "Limits";

    private SettingFields() {}

    /** Whether a field of the job itself adds to its meta. */
    static boolean addToMetaOf(Json.Obj job) {
        return job.field(AFTER) != null || job.field(ON_MEMBER_LOSS) != null || job.field(TOPOLOGY) != null;
    }

    /** The whole meta of a job. */
    static SortedMap<String, String> metaOfJob(ObjectReader job) {
        SortedMap<String, String> meta = job.textMap("Meta");
        ObjectReader after = job.object(AFTER);
        if (after != null) {
            meta = withDependencies(meta, after, "Success", Dependency.SUCCESS);
            meta = withDependencies(meta, after, "End", Dependency.END);
            after.refuseRest();
        }
        if (!job.text(ON_MEMBER_LOSS, "").isEmpty()) {
            String text = job.word(ON_MEMBER_LOSS, MemberLoss.class, MemberLoss.REPLACE)
                    .text();
            meta = with(meta, MemberLoss.META_KEY, text, job, ON_MEMBER_LOSS);
        }
        ObjectReader topology = job.object(TOPOLOGY);
        return topology == null ? meta : withTopology(meta, topology, job);
    }

    private static SortedMap<String, String> withTopology(
            SortedMap<String, String> meta, ObjectReader topology, ObjectReader job) {
        String required = topology.text(REQUIRE, "");
        String preferred = topology.text(PREFER, "");
        topology.refuseRest();
        if (required.isEmpty() == preferred.isEmpty()) {
            job.problem(TOPOLOGY, "must either require or prefer an attribute, such as ${meta.rack}");
            return meta;
        }
        boolean isRequired = !required.isEmpty();
        String field = isRequired ? REQUIRE : PREFER;
        String attribute = isRequired ? required : preferred;
        String otherKey = isRequired ? Topology.PREFER_KEY : Topology.REQUIRE_KEY;
        String violation = meta.containsKey(otherKey)
                ? "contradicts " + otherKey + " in Meta; keep one of them"
                : SubmissionRules.whyNoAttribute(attribute);
        if (!violation.isEmpty()) {
            topology.problem(field, violation);
            return meta;
        }
        return with(meta, isRequired ? Topology.REQUIRE_KEY : Topology.PREFER_KEY, attribute, topology, field);
    }

    private static SortedMap<String, String> withDependencies(
            SortedMap<String, String> meta, ObjectReader after, String field, Dependency kind) {
        List<String> ids = after.texts(field, List.of());
        if (!ids.stream().allMatch(Dependency::isId)) {
            after.problem(field, "has an id that is blank or has a comma; write each id as an item of the list");
            return meta;
        }
        String spelled = meta.get(kind.metaKey());
        boolean agrees =
                spelled != null && Coordination.NONE.with(kind, ids).equals(Coordination.spelledBy(kind, spelled));
        return ids.isEmpty() || agrees ? meta : with(meta, kind.metaKey(), String.join(",", ids), after, field);
    }

    /** Reports the rules that the fields of {@code fields} break in {@code job}, which was read from them. */
    static void check(ObjectReader fields, Job job) {
        String ofDependencies = fields.says(AFTER) ? SchedulingMeta.dependencyViolation(job) : "";
        if (!ofDependencies.isEmpty()) {
            fields.problem(AFTER, ofDependencies);
        }
        checkGang(fields, ON_MEMBER_LOSS, job);
        checkGang(fields, TOPOLOGY, job);
    }

    private static void checkGang(ObjectReader fields, String field, Job job) {
        if (fields.says(field) && !job.isGang()) {
            fields.problem(field, "is set" + SubmissionRules.whyNoGang(job));
        }
    }

    /** The whole meta of a group with this {@code EphemeralDisk}. */
    static SortedMap<String, String> metaOfGroup(ObjectReader group, ObjectReader disk) {
        SortedMap<String, String> meta = group.textMap("Meta");
        int maxLosses = group.integer(MAX_LOSSES, 0, 1);
        if (maxLosses > LossMeta.MAX) {
            group.problem(MAX_LOSSES, "is " + maxLosses + "; it must be at most " + LossMeta.MAX);
        } else if (maxLosses > 0) {
            meta = with(meta, LossMeta.KEY, Integer.toString(maxLosses), group, MAX_LOSSES);
        }
        boolean isScored = disk.flag(SCORED, false);
        return disk.has(SCORED) ? with(meta, AmountMeta.SCORES_DISK, Boolean.toString(isScored), disk, SCORED) : meta;
    }

    /** The whole meta of a task with these {@code Resources}, in a job of this type. */
    static SortedMap<String, String> metaOfTask(ObjectReader task, ObjectReader resources, JobType type) {
        SortedMap<String, String> meta = withAmounts(task.textMap("Meta"), resources, AMOUNTS, AmountMeta.OF_NODE);
        if (type.isOnEveryNode() && resources.says(LIMITS)) {
            resources.problem(LIMITS, "is for jobs of type service and batch only; remove it");
        }
        return withAmounts(meta, resources, LIMITS, AmountMeta.OF_REGION);
    }

    private static SortedMap<String, String> withAmounts(
            SortedMap<String, String> meta, ObjectReader resources, String field, AmountMeta kind) {
        ObjectReader amounts = resources.object(field);
        if (amounts == null) {
            return meta;
        }
        if (amounts.object().fields().size() > AmountMeta.NAMES_MAX) {
            resources.problem(field, "has too many names; name at most " + AmountMeta.NAMES_MAX);
            return meta;
        }
        SortedMap<String, String> all = meta;
        for (String name : amounts.object().fields().keySet()) {
            long amount = amounts.index(name, -1);
            String violation = amount < 0 ? "" : AmountMeta.violation(name, amount);
            if (!violation.isEmpty()) {
                amounts.problem(name, "is invalid: " + violation);
            } else if (amount >= 0) {
                all = with(all, kind.keyOf(name), Long.toString(amount), amounts, name);
            }
        }
        return all;
    }

    /** {@code meta} with the spelling of {@code field}, unless it has one already. */
    private static SortedMap<String, String> with(
            SortedMap<String, String> meta, String key, String text, ObjectReader owner, String field) {
        String spelled = meta.get(key);
        if (spelled != null && !spelled.strip().equals(text)) {
            owner.problem(field, "contradicts " + key + " in Meta; keep one of them");
        }
        return spelled == null ? OrderedCopy.with(meta, key, text) : meta;
    }

    /** {@code document} with the spelling in place of these fields; {@code job} was read from it. */
    public static Json.Obj spelledInMeta(Json.Obj document, Job job) {
        Json.Obj spelled = withItems(document, "TaskGroups", job.groups(), SettingFields::spelledGroup);
        return addToMetaOf(document)
                ? withMeta(without(spelled, AFTER, ON_MEMBER_LOSS, TOPOLOGY), job.meta())
                : spelled;
    }

    private static Json.Obj spelledGroup(Json.Obj document, TaskGroup group) {
        Json.Obj spelled = withItems(document, "Tasks", group.tasks(), SettingFields::spelledTask);
        if (spelled.field(MAX_LOSSES) != null) {
            spelled = withMeta(without(spelled, MAX_LOSSES), group.meta());
        }
        return movedToMeta(spelled, group.meta(), "EphemeralDisk", SCORED);
    }

    private static Json.Obj spelledTask(Json.Obj document, Task task) {
        return movedToMeta(document, task.meta(), "Resources", AMOUNTS, LIMITS);
    }

    private static Json.Obj movedToMeta(Json.Obj owner, SortedMap<String, String> meta, String part, String... names) {
        if (!(owner.field(part) instanceof Json.Obj block)) {
            return owner;
        }
        Json.Obj rest = without(block, names);
        return rest.fields().size() == block.fields().size() ? owner : withMeta(withField(owner, part, rest), meta);
    }

    private static <T> Json.Obj withItems(
            Json.Obj owner, String name, List<T> values, BiFunction<Json.Obj, T, Json.Obj> change) {
        if (!(owner.field(name) instanceof Json.Arr list)) {
            return owner;
        }
        List<Json> items = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            items.add(change.apply((Json.Obj) list.items().get(i), values.get(i)));
        }
        return withField(owner, name, new Json.Arr(items, list.place()));
    }

    private static Json.Obj withMeta(Json.Obj owner, SortedMap<String, String> meta) {
        Map<String, Json> texts = new TreeMap<>();
        meta.forEach((key, text) -> texts.put(key, new Json.Text(text, owner.place())));
        return meta.isEmpty() ? owner : withField(owner, "Meta", new Json.Obj(texts, owner.place()));
    }

    private static Json.Obj withField(Json.Obj owner, String name, Json value) {
        Map<String, Json> fields = new LinkedHashMap<>(owner.fields());
        fields.put(owner.written(name), value);
        return new Json.Obj(fields, owner.place());
    }

    private static Json.Obj without(Json.Obj owner, String... names) {
        Map<String, Json> fields = new LinkedHashMap<>(owner.fields());
        for (String name : names) {
            fields.remove(owner.written(name));
        }
        return new Json.Obj(fields, owner.place());
    }
}
