package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import java.util.List;
import java.util.Objects;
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

    /** Ids with their spelling, such as {@code a, b, a}. The hash of a job has the spelling, so its copies keep it. */
    private record Ids(List<String> ids, String text) {
        static final Ids NONE = new Ids(List.of(), "");

        static Ids of(List<String> ids) {
            for (String id : ids) {
                if (!Dependency.isId(id)) {
                    throw new IllegalArgumentException("no job can await \"" + id + "\": name an id without commas");
                }
            }
            return ids.isEmpty()
                    ? NONE
                    : new Ids(ids.stream().map(String::strip).distinct().toList(), String.join(",", ids));
        }

        Ids orThatOf(Meta settings, Setting<List<String>> setting) {
            List<String> stated = settings.valueOf(setting);
            if (stated.isEmpty()) {
                return NONE;
            }
            String spelling = Objects.requireNonNull(settings.get(setting.key()));
            return spelling.equals(text) ? this : new Ids(stated, spelling);
        }

        Meta addedTo(Meta settings, Setting<List<String>> setting) {
            return ids.isEmpty() || settings.containsKey(setting.key())
                    ? settings
                    : settings.withEntries("Job.meta", OrderedCopy.with(settings, setting.key(), text));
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

    /** The ids of the jobs that must have succeeded, each once. */
    public List<String> afterSuccess() {
        return afterSuccess.ids;
    }

    /** The ids of the jobs that must have ended in any way, each once. */
    public List<String> afterEnd() {
        return afterEnd.ids;
    }

    /** The reaction to a lost member as it was set; {@link MemberLoss#of} also considers whether the job is a gang. */
    public MemberLoss onMemberLoss() {
        return onMemberLoss;
    }

    /** The topology as it was set; {@link Topology#of} also considers whether the job is a gang. */
    public Topology topology() {
        return topology;
    }

    /** A copy that awaits exactly these jobs in this way; an empty list removes the dependencies. */
    public Coordination with(Dependency kind, List<String> ids) {
        Ids given = Ids.of(Required.list("ids", ids));
        return Required.value("kind", kind) == Dependency.SUCCESS
                ? with(given, afterEnd, onMemberLoss, topology)
                : with(afterSuccess, given, onMemberLoss, topology);
    }

    /** A copy with another reaction to a lost member. */
    public Coordination with(MemberLoss reaction) {
        return with(afterSuccess, afterEnd, Required.value("reaction", reaction), topology);
    }

    /** A copy with another topology. */
    public Coordination with(Topology newTopology) {
        return with(afterSuccess, afterEnd, onMemberLoss, Required.value("newTopology", newTopology));
    }

    @SuppressWarnings("ReferenceEquality") // The comparison only saves an object.
    private Coordination with(Ids success, Ids end, MemberLoss reaction, Topology newTopology) {
        return success == afterSuccess && end == afterEnd && reaction == onMemberLoss && newTopology == topology
                ? this
                : new Coordination(success, end, reaction, newTopology);
    }

    List<String> awaited() {
        return awaited;
    }

    /** The coordination that {@code settings} has: this object if they agree, without allocating. */
    Coordination orThatOf(Meta settings) {
        return settings.fields().isEmpty()
                ? NONE
                : with(
                        afterSuccess.orThatOf(settings, SpecSettings.AFTER_SUCCESS),
                        afterEnd.orThatOf(settings, SpecSettings.AFTER_END),
                        settings.valueOf(SpecSettings.ON_MEMBER_LOSS),
                        topology.orThatOf(settings));
    }

    /** {@code settings} with those parts of this coordination that they do not state yet. */
    Meta addedTo(Meta settings) {
        Meta withSuccesses = afterSuccess.addedTo(settings, SpecSettings.AFTER_SUCCESS);
        return topology.addedTo(afterEnd.addedTo(withSuccesses, SpecSettings.AFTER_END)
                .withComponent(SpecSettings.ON_MEMBER_LOSS, onMemberLoss));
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
