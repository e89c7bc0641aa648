package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that a job {@linkplain Dependency awaits}, what it does if it {@linkplain MemberLoss loses a member}, and
 * the {@link Topology} of its members. Only the scheduler reads these settings, so a change restarts no task that may
 * stay on its node. Immutable.
 */
public final class Coordination {
    /** Awaits no job, replaces only the lost member, and has no topology. */
    public static final Coordination NONE = new Coordination(Ids.NONE, Ids.NONE, MemberLoss.REPLACE, Topology.NONE);

    private final Ids afterSuccess;
    private final Ids afterEnd;
    private final MemberLoss onMemberLoss;
    private final Topology topology;
    private final List<String> awaited;

    /** Ids with their spelling in the meta, by which a copy of a job recognizes them without splitting it again. */
    private record Ids(List<String> ids, String text) {
        static final Ids NONE = new Ids(List.of(), "");

        static Ids of(List<String> ids) {
            for (String id : ids) {
                if (!Dependency.isId(id)) {
                    throw new IllegalArgumentException("no job can await \"" + id + "\": name an id without commas");
                }
            }
            return NONE.unlessSpelled(String.join(",", ids));
        }

        Ids unlessSpelled(@Nullable String spelling) {
            if (spelling == null || spelling.equals(text)) {
                return this;
            }
            List<String> spelled = Arrays.stream(spelling.split(",", -1))
                    .map(String::strip)
                    .filter(id -> !id.isEmpty())
                    .distinct()
                    .toList();
            return spelled.isEmpty() ? NONE : new Ids(spelled, spelling);
        }
    }

    private Coordination(Ids afterSuccess, Ids afterEnd, MemberLoss onMemberLoss, Topology topology) {
        this.afterSuccess = afterSuccess;
        this.afterEnd = afterEnd;
        this.onMemberLoss = onMemberLoss;
        this.topology = topology;
        if (afterSuccess.ids.isEmpty() || afterEnd.ids.isEmpty()) {
            awaited = afterEnd.ids.isEmpty() ? afterSuccess.ids : afterEnd.ids;
        } else {
            awaited = Stream.concat(afterSuccess.ids.stream(), afterEnd.ids.stream())
                    .distinct()
                    .toList();
        }
    }

    /** These settings, without a topology; throws IllegalArgumentException if an id is blank or has a comma. */
    public static Coordination of(List<String> afterSuccess, List<String> afterEnd, MemberLoss onMemberLoss) {
        return NONE.with(
                Ids.of(Required.list("afterSuccess", afterSuccess)),
                Ids.of(Required.list("afterEnd", afterEnd)),
                Required.value("onMemberLoss", onMemberLoss),
                Topology.NONE);
    }

    /** Only the dependencies that {@code text} spells under the {@linkplain Dependency#metaKey key} of their kind. */
    @Internal
    public static Coordination spelledBy(Dependency kind, String text) {
        return NONE.overriddenBy(new TreeMap<>(Map.of(kind.metaKey(), text)));
    }

    /** The ids of the jobs that must have succeeded, each once. */
    public List<String> afterSuccess() {
        return afterSuccess.ids;
    }

    /** The ids of the jobs that must have ended in any way, each once. */
    public List<String> afterEnd() {
        return afterEnd.ids;
    }

    /** As it was set; {@link MemberLoss#of} also considers whether the job is a gang. */
    public MemberLoss onMemberLoss() {
        return onMemberLoss;
    }

    /** As it was set; {@link Topology#of} also considers whether the job is a gang. */
    public Topology topology() {
        return topology;
    }

    /** The same, but awaiting exactly these jobs in this way; an empty list removes the dependencies. */
    public Coordination with(Dependency kind, List<String> ids) {
        Ids given = Ids.of(Required.list("ids", ids));
        return Required.value("kind", kind) == Dependency.SUCCESS
                ? with(given, afterEnd, onMemberLoss, topology)
                : with(afterSuccess, given, onMemberLoss, topology);
    }

    /** The same with another reaction to a lost member. */
    public Coordination with(MemberLoss reaction) {
        return with(afterSuccess, afterEnd, Required.value("reaction", reaction), topology);
    }

    /** The same with another topology. */
    public Coordination with(Topology newTopology) {
        return with(afterSuccess, afterEnd, onMemberLoss, Required.value("newTopology", newTopology));
    }

    @SuppressWarnings("ReferenceEquality") // Only saves an object.
    private Coordination with(Ids success, Ids end, MemberLoss reaction, Topology newTopology) {
        return success == afterSuccess && end == afterEnd && reaction == onMemberLoss && newTopology == topology
                ? this
                : new Coordination(success, end, reaction, newTopology);
    }

    List<String> awaited() {
        return awaited;
    }

    /** These settings, except those that {@code meta} spells. Allocates nothing if it spells them alike. */
    Coordination overriddenBy(SortedMap<String, String> meta) {
        String loss = meta.get(MemberLoss.META_KEY);
        MemberLoss spelled = MemberLoss.RESTART.text().equals(loss) ? MemberLoss.RESTART : MemberLoss.REPLACE;
        return with(
                afterSuccess.unlessSpelled(meta.get(Dependency.SUCCESS.metaKey())),
                afterEnd.unlessSpelled(meta.get(Dependency.END.metaKey())),
                loss == null ? onMemberLoss : spelled,
                topology.overriddenBy(meta));
    }

    /** {@code meta} with the settings that it does not spell yet. */
    SortedMap<String, String> spelledIn(SortedMap<String, String> meta) {
        SortedMap<String, String> all = withDefault(meta, Dependency.SUCCESS.metaKey(), afterSuccess.text);
        all = topology.spelledIn(withDefault(all, Dependency.END.metaKey(), afterEnd.text));
        return withDefault(all, MemberLoss.META_KEY, onMemberLoss == MemberLoss.REPLACE ? "" : onMemberLoss.text());
    }

    private static SortedMap<String, String> withDefault(SortedMap<String, String> meta, String key, String text) {
        return text.isEmpty() || meta.containsKey(key) ? meta : OrderedCopy.with(meta, key, text);
    }

    /** {@code meta} without the spelling of any settings. */
    static SortedMap<String, String> labelsIn(SortedMap<String, String> meta) {
        if (!AmountMeta.mayHaveSettings(meta)) {
            return meta;
        }
        SortedMap<String, String> labels = new TreeMap<>(Topology.removedFrom(meta));
        labels.remove(Dependency.SUCCESS.metaKey());
        labels.remove(Dependency.END.metaKey());
        for (MemberLoss reaction : MemberLoss.values()) {
            labels.remove(MemberLoss.META_KEY, reaction.text());
        }
        return OrderedCopy.of(labels);
    }

    record Json(
            List<String> afterSuccess,
            List<String> afterEnd,
            MemberLoss onMemberLoss,
            @Nullable Topology topology) {}

    @JsonValue
    Json toJson() {
        return new Json(afterSuccess.ids, afterEnd.ids, onMemberLoss, topology);
    }

    @JsonCreator
    static Coordination fromJson(Json json) {
        return of(json.afterSuccess, json.afterEnd, json.onMemberLoss)
                .with(json.topology == null ? Topology.NONE : json.topology);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Coordination that
                        && onMemberLoss == that.onMemberLoss
                        && topology.equals(that.topology)
                        && afterSuccess.ids.equals(that.afterSuccess.ids)
                        && afterEnd.ids.equals(that.afterEnd.ids));
    }

    @Override
    public int hashCode() {
        return Objects.hash(afterSuccess.ids, afterEnd.ids, onMemberLoss.text(), topology);
    }

    @Override
    public String toString() {
        return "Coordination[afterSuccess=" + afterSuccess.ids + ", afterEnd=" + afterEnd.ids + ", onMemberLoss="
                + onMemberLoss + ", topology=" + topology + "]";
    }
}
