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
    public static final Coordination NONE = new Coordination(List.of(), List.of(), MemberLoss.REPLACE, Topology.NONE);

    private final List<String> afterSuccess;
    private final List<String> afterEnd;
    private final MemberLoss onMemberLoss;
    private final Topology topology;
    private final List<String> awaited;

    private Coordination(List<String> afterSuccess, List<String> afterEnd, MemberLoss onMemberLoss, Topology topology) {
        this.afterSuccess = afterSuccess;
        this.afterEnd = afterEnd;
        this.onMemberLoss = onMemberLoss;
        this.topology = topology;
        if (afterSuccess.isEmpty() || afterEnd.isEmpty()) {
            awaited = afterEnd.isEmpty() ? afterSuccess : afterEnd;
        } else {
            awaited = Stream.concat(afterSuccess.stream(), afterEnd.stream())
                    .distinct()
                    .toList();
        }
    }

    /** These settings, without a topology; throws IllegalArgumentException if an id is blank or has a comma. */
    public static Coordination of(List<String> afterSuccess, List<String> afterEnd, MemberLoss onMemberLoss) {
        return NONE.with(
                checked(Required.list("afterSuccess", afterSuccess)),
                checked(Required.list("afterEnd", afterEnd)),
                Required.value("onMemberLoss", onMemberLoss),
                Topology.NONE);
    }

    /** The ids of the jobs that must have succeeded, each once. */
    public List<String> afterSuccess() {
        return afterSuccess;
    }

    /** The ids of the jobs that must have ended in any way, each once. */
    public List<String> afterEnd() {
        return afterEnd;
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
        List<String> given = checked(Required.list("ids", ids));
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
    private Coordination with(List<String> success, List<String> end, MemberLoss reaction, Topology newTopology) {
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
                        settings.valueOf(SpecSettings.AFTER_SUCCESS),
                        settings.valueOf(SpecSettings.AFTER_END),
                        settings.valueOf(SpecSettings.ON_MEMBER_LOSS),
                        topology.orThatOf(settings));
    }

    /** {@code settings} with those parts of this coordination that they do not state yet. */
    Meta addedTo(Meta settings) {
        return topology.addedTo(settings.withComponent(SpecSettings.AFTER_SUCCESS, afterSuccess)
                .withComponent(SpecSettings.AFTER_END, afterEnd)
                .withComponent(SpecSettings.ON_MEMBER_LOSS, onMemberLoss));
    }

    /** The ids as they are stored: without blanks around them, and each once. */
    private static List<String> checked(List<String> ids) {
        for (String id : ids) {
            if (!Dependency.isId(id)) {
                throw new IllegalArgumentException("no job can await \"" + id + "\": name an id without commas");
            }
        }
        return ids.stream().map(String::strip).distinct().toList();
    }

    record Json(
            List<String> afterSuccess,
            List<String> afterEnd,
            MemberLoss onMemberLoss,
            @Nullable Topology topology) {}

    @JsonValue
    Json toJson() {
        return new Json(afterSuccess, afterEnd, onMemberLoss, topology);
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
                        && afterSuccess.equals(that.afterSuccess)
                        && afterEnd.equals(that.afterEnd));
    }

    @Override
    public int hashCode() {
        return Objects.hash(afterSuccess, afterEnd, onMemberLoss.text(), topology);
    }

    @Override
    public String toString() {
        return "Coordination[afterSuccess=" + afterSuccess + ", afterEnd=" + afterEnd + ", onMemberLoss=" + onMemberLoss
                + ", topology=" + topology + "]";
    }
}
