package dev.steppe.jobspec;

import dev.steppe.feasible.SubmissionRules;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Meta;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.Setting;
import dev.steppe.model.job.SettingRules;
import dev.steppe.model.job.SettingSet;
import dev.steppe.model.job.SettingType;
import dev.steppe.model.job.SpecSettings;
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
import org.jspecify.annotations.Nullable;

/**
 * The fields of a document for the {@linkplain SpecSettings settings} that Nomad lacks. Its tools drop them and earlier
 * releases ignore them, so a job is shown and sent on with their spelling in {@code Meta}. A document may have both
 * forms of a setting if they agree.
 */
public final class SettingFields {
    private static final List<Place> OF_JOB = placesOf(SpecSettings.JOB, JobBlocks.JOB);
    private static final List<Place> OF_GROUP = placesOf(SpecSettings.GROUP, JobBlocks.GROUP);
    private static final List<Place> OF_TASK = placesOf(SpecSettings.TASK, JobBlocks.TASK);

    private static final String AFTER = "After";
    private static final String ON_MEMBER_LOSS = "OnMemberLoss";
    private static final String TOPOLOGY = "Topology";

    private SettingFields() {}

    /**
     * Where a document has a setting.
     *
     * @param block the field of the object that has it; empty if the job, group or task has it itself
     * @param isOwnBlock whether that object has nothing but settings
     */
    private record Place(Setting<?> setting, String block, boolean isOwnBlock, String field) {
        @Nullable
        ObjectReader holderIn(ObjectReader owner) {
            return block.isEmpty() ? owner : owner.object(block);
        }
    }

    private static List<Place> placesOf(SettingSet settings, JobBlocks.BlockType owner) {
        return settings.all().stream()
                .filter(setting -> !setting.path().isEmpty())
                .map(setting -> {
                    JobBlocks.Part first = owner.part(setting.path().get(0));
                    return setting.path().size() == 1
                            ? new Place(setting, "", false, first.jsonField())
                            : new Place(
                                    setting,
                                    first.jsonField(),
                                    first.isSetting(),
                                    first.innerType()
                                            .part(setting.path().get(1))
                                            .jsonField());
                })
                .toList();
    }

    /** Whether a field of the job itself adds to its meta. */
    static boolean addToMetaOf(Json.Obj job) {
        for (int i = 0; i < OF_JOB.size(); i++) {
            Place place = OF_JOB.get(i);
            if (job.field(place.block.isEmpty() ? place.field : place.block) != null) {
                return true;
            }
        }
        return false;
    }

    /** The whole meta of a job. */
    static SortedMap<String, String> metaOfJob(ObjectReader job) {
        ObjectReader topology = job.object(TOPOLOGY);
        if (topology != null) {
            checkTopology(topology, job);
        }
        return metaOf(job, OF_JOB);
    }

    /** The whole meta of a group. */
    static SortedMap<String, String> metaOfGroup(ObjectReader group) {
        return metaOf(group, OF_GROUP);
    }

    /** The whole meta of a task with these {@code Resources}, in a job of this type. */
    static SortedMap<String, String> metaOfTask(ObjectReader task, ObjectReader resources, JobType type) {
        if (type.isOnEveryNode() && resources.says("Limits")) {
            resources.problem("Limits", "is for jobs of type service and batch only; remove it");
        }
        return metaOf(task, OF_TASK);
    }

    private static SortedMap<String, String> metaOf(ObjectReader owner, List<Place> places) {
        SortedMap<String, String> meta = owner.textMap("Meta");
        for (int i = 0; i < places.size(); i++) {
            Place place = places.get(i);
            ObjectReader holder = place.holderIn(owner);
            if (holder != null && holder.has(place.field)) {
                meta = withField(meta, holder, place.field, place.setting);
            }
            if (holder != null && place.isOwnBlock && isLastOfBlock(places, i)) {
                holder.refuseRest();
            }
        }
        return meta;
    }

    private static boolean isLastOfBlock(List<Place> places, int position) {
        String block = places.get(position).block;
        return places.stream().skip(position + 1L).noneMatch(later -> later.block.equals(block));
    }

    private static SortedMap<String, String> withField(
            SortedMap<String, String> meta, ObjectReader holder, String field, Setting<?> setting) {
        String text = switch (setting.type().kind()) {
            case FLAG -> Boolean.toString(holder.flag(field, false));
            case WHOLE -> whole(holder, field, setting.type());
            case TEXT -> holder.text(field, "");
            case WORD -> holder.word(field, setting.type().words());
            case IDS -> ids(holder, field);
            case AMOUNTS -> null;
        };
        if (text == null) {
            return withAmounts(meta, holder, field, setting);
        }
        return text.isEmpty() ? meta : with(meta, setting, "", text, holder, field);
    }

    /** Empty if the number is invalid. */
    private static String whole(ObjectReader holder, String field, SettingType<?> type) {
        int number = holder.integer(field, -1, type.least());
        if (number > type.most()) {
            holder.problem(field, "is " + number + "; it must be at most " + type.most());
        }
        return number < 0 || number > type.most() ? "" : Integer.toString(number);
    }

    private static String ids(ObjectReader holder, String field) {
        List<String> ids = holder.texts(field, List.of());
        if (ids.stream().allMatch(Dependency::isId)) {
            return String.join(",", ids);
        }
        holder.problem(field, "has an id that is blank or has a comma; write each id as an item of the list");
        return "";
    }

    private static SortedMap<String, String> withAmounts(
            SortedMap<String, String> meta, ObjectReader holder, String field, Setting<?> setting) {
        ObjectReader amounts = holder.object(field);
        if (amounts == null) {
            return meta;
        }
        if (amounts.object().fields().size() > AmountRules.NAMES_MAX) {
            holder.problem(field, "has too many names; name at most " + AmountRules.NAMES_MAX);
            return meta;
        }
        SortedMap<String, String> all = meta;
        for (String name : amounts.object().fields().keySet()) {
            long amount = amounts.index(name, -1);
            String violation = amount < 0 ? "" : AmountRules.violation(name, amount);
            if (!violation.isEmpty()) {
                amounts.problem(name, "is invalid: " + violation);
            } else if (amount >= 0) {
                all = with(all, setting, name, Long.toString(amount), amounts, name);
            }
        }
        return all;
    }

    /** {@code meta} with an entry of the spelling of {@code field}, unless it has that entry already. */
    private static SortedMap<String, String> with(
            SortedMap<String, String> meta,
            Setting<?> setting,
            String suffix,
            String text,
            ObjectReader holder,
            String field) {
        String key = setting.key() + suffix;
        String spelled = meta.get(key);
        if (spelled != null && !setting.type().meanSame(spelled, text)) {
            holder.problem(field, "contradicts " + key + " in Meta; keep one of them");
        }
        return spelled == null ? OrderedCopy.with(meta, key, text) : meta;
    }

    private static void checkTopology(ObjectReader topology, ObjectReader job) {
        boolean isRequired = topology.says("Require");
        if (isRequired == topology.says("Prefer")) {
            job.problem(TOPOLOGY, "must either require or prefer an attribute, such as ${meta.rack}");
            return;
        }
        String field = isRequired ? "Require" : "Prefer";
        String otherKey = isRequired ? Topology.PREFER_KEY : Topology.REQUIRE_KEY;
        if (job.object().field("Meta") instanceof Json.Obj meta && meta.fields().containsKey(otherKey)) {
            topology.problem(field, "contradicts " + otherKey + " in Meta; keep one of them");
        } else if (topology.object().field(field) instanceof Json.Text attribute) {
            String violation = SubmissionRules.whyNoAttribute(attribute.value());
            if (!violation.isEmpty()) {
                topology.problem(field, violation);
            }
        }
    }

    /** Reports the rules that the fields of {@code fields} break in {@code job}, which was read from them. */
    static void check(ObjectReader fields, Job job) {
        String ofDependencies = fields.says(AFTER) ? SettingRules.dependencyViolation(job) : "";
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

    /** {@code document} with the spelling in place of these fields; {@code job} was read from it. */
    public static Json.Obj spelledInMeta(Json.Obj document, Job job) {
        return spelled(
                withItems(document, "TaskGroups", job.groups(), SettingFields::spelledGroup), OF_JOB, job.settings());
    }

    private static Json.Obj spelledGroup(Json.Obj document, TaskGroup group) {
        return spelled(
                withItems(document, "Tasks", group.tasks(), SettingFields::spelledTask), OF_GROUP, group.settings());
    }

    private static Json.Obj spelledTask(Json.Obj document, Task task) {
        return spelled(document, OF_TASK, task.settings());
    }

    private static Json.Obj spelled(Json.Obj owner, List<Place> places, Meta meta) {
        Json.Obj rest = owner;
        boolean hasSettings = false;
        for (Place place : places) {
            String outer = place.block.isEmpty() ? place.field : place.block;
            if (place.block.isEmpty() || place.isOwnBlock) {
                hasSettings |= rest.field(outer) != null;
                rest = rest.field(outer) == null ? rest : without(rest, outer);
            } else if (rest.field(outer) instanceof Json.Obj block && block.field(place.field) != null) {
                hasSettings = true;
                rest = withValue(rest, outer, without(block, place.field));
            }
        }
        return hasSettings ? withMeta(rest, meta.spelledOut()) : owner;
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
        return withValue(owner, name, new Json.Arr(items, list.place()));
    }

    private static Json.Obj withMeta(Json.Obj owner, SortedMap<String, String> meta) {
        Map<String, Json> texts = new TreeMap<>();
        meta.forEach((key, text) -> texts.put(key, new Json.Text(text, owner.place())));
        return meta.isEmpty() ? owner : withValue(owner, "Meta", new Json.Obj(texts, owner.place()));
    }

    private static Json.Obj withValue(Json.Obj owner, String name, Json value) {
        Map<String, Json> fields = new LinkedHashMap<>(owner.fields());
        fields.put(owner.written(name), value);
        return new Json.Obj(fields, owner.place());
    }

    private static Json.Obj without(Json.Obj owner, String name) {
        Map<String, Json> fields = new LinkedHashMap<>(owner.fields());
        fields.remove(owner.written(name));
        return new Json.Obj(fields, owner.place());
    }
}
