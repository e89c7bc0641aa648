package dev.steppe.queue;

import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.state.StateView;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What a job in the queue can wait for. Each kind has the code that the state of the job shows, its text in the queue,
 * and the events that can end it. {@link WaitReport} finds the waits of a job, and {@link CapacityMatcher} wakes by the
 * events.
 *
 * <p>Any wait may end when a node or an account gains room. The {@link WaiterIndex} finds who can use that, so only the
 * other events are named here. A job subscribes to the events of every kind that it may meet, since its last attempt
 * shows only the first obstacle on each node.
 *
 * <p>Example: a job that lacks memory and mounts a volume shows {@code memory}. It is also planned again when a volume
 * comes free.
 */
enum WaitKind {
    /** The subject is what the nodes lack, such as {@code memory}. */
    RESOURCE(ReasonCode.AWAITS_CAPACITY, "{}"),
    /** Its accounts were in the way of its last attempt, and have room now. */
    ANY_NODE(ReasonCode.AWAITS_CAPACITY, "a node with room"),
    /** Its last attempt saw no node. Full nodes may have joined since. */
    READY_NODE(ReasonCode.AWAITS_CAPACITY, "a ready node with room in its datacenters"),
    /** The subject has the reasons for which the nodes were refused. */
    FEASIBLE_NODE(ReasonCode.AWAITS_CAPACITY, "a feasible node ({})"),
    /** The subject is the attribute of a required topology. */
    DOMAIN(ReasonCode.AWAITS_CAPACITY, "room on one value of {}"),
    /** The subject names what does not exist, which is mostly a volume. */
    VOLUME(ReasonCode.AWAITS_CAPACITY, "{}"),
    /** A job ahead has claimed the room. */
    TURN(ReasonCode.AWAITS_CAPACITY, "its turn"),
    /** A server that does not lead cannot tell {@link #TURN} from {@link #ANY_NODE}. */
    TURN_OR_NODE(ReasonCode.AWAITS_CAPACITY, "its turn or a node with room"),
    MOVES(ReasonCode.AWAITS_CAPACITY, "room that queued moves hold"),
    /** Its last attempt gave no reason, or its gate has just opened. */
    ATTEMPT(ReasonCode.AWAITS_CAPACITY, "another attempt"),
    /** The subject names the quota and what it lacks. */
    QUOTA(ReasonCode.AWAITS_QUOTA, "{}"),
    /** The subject names the limit. */
    LIMIT(ReasonCode.AWAITS_LIMIT, "{}");

    private static final List<WaitKind> ALL = List.of(values());

    @SuppressWarnings("ImmutableEnumChecker") // A code never changes.
    private final ReasonCode code;

    private final String template;

    /** What may help a job although no node that it can use has gained room. */
    enum Event {
        /** Any node was added, lost or changed. */
        NODE_CHANGED,
        /** A volume was changed, or an allocation that mounts one has ended. */
        VOLUME_FREED,
        /** An allocation of the job itself has ended. */
        SIBLING_ENDED,
        /** One of its accounts has become too short for it. */
        ACCOUNT_SHORT
    }

    /** One wait of a job. */
    record Wait(WaitKind kind, String subject) {
        /** Completes "the job waits for". */
        String text() {
            return kind.template.replace("{}", subject);
        }
    }

    WaitKind(ReasonCode code, String template) {
        this.code = code;
        this.template = template;
    }

    /** The reason in the state of a job. */
    CodedReason reason() {
        return code.reason();
    }

    Wait of(String subject) {
        return new Wait(this, subject);
    }

    /** The wait of a kind whose text has no subject. */
    Wait alone() {
        return of("");
    }

    /** Whether the event can end a wait of this kind for the waiter, whose demands must have been read. */
    private boolean isEndedBy(Event event, Waiter waiter, StateView view) {
        return switch (this) {
            // A job that needs every node at once may fit when a full node is lost.
            case RESOURCE ->
                event == Event.NODE_CHANGED && any(waiter, demand -> demand.isOnEveryNode() && demand.isAllAtOnce());
            // The end of a sibling may satisfy distinct_property on other nodes.
            case FEASIBLE_NODE -> event == Event.SIBLING_ENDED && any(waiter, WaitKind::dependsOnSiblings);
            // It needs the value that the nodes of its live members have.
            case DOMAIN ->
                event == Event.NODE_CHANGED
                        && waiter.topology.isRequired()
                        && view.cursorOfJob(waiter.job).hasLive(_ -> true);
            case VOLUME ->
                event == Event.VOLUME_FREED
                        && any(waiter, demand -> demand.needs != null && demand.needs.mountsVolumes());
            // A job on every node needs less when a node is lost. A missing allocation holds up the replacements of a
            // rolling update only while its accounts have room for it.
            case QUOTA, LIMIT ->
                !waiter.accounts.isEmpty()
                        && ((event == Event.NODE_CHANGED && any(waiter, Demand::isOnEveryNode))
                                || (event == Event.ACCOUNT_SHORT && isUpdating(waiter, view)));
            case ANY_NODE, READY_NODE, TURN, TURN_OR_NODE, MOVES, ATTEMPT -> false;
        };
    }

    private static boolean any(Waiter waiter, Predicate<Demand> test) {
        for (int i = 0; i < waiter.demands.size(); i++) {
            if (test.test(waiter.demands.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean dependsOnSiblings(Demand demand) {
        return demand.isAllAtOnce()
                || demand.waiter.replaces()
                || (demand.needs != null && demand.needs.isOnePerNode());
    }

    private static boolean isUpdating(Waiter waiter, StateView view) {
        JobVersion version = view.job(waiter.job);
        return version != null
                && version.spec().type() == JobType.SERVICE
                && view.cursorOfJob(waiter.job).hasLive(row -> !row.origin().isOf(version));
    }

    /** The waiters whose waits each event may end. Owned by {@link CapacityMatcher}. */
    static final class Subscribers {
        private static final List<Event> EVENTS = List.of(Event.values());

        private final Map<Event, NavigableSet<Waiter>> byEvent = new EnumMap<>(Event.class);

        Subscribers() {
            EVENTS.forEach(event -> byEvent.put(event, new TreeSet<>(Waiter.ORDER)));
        }

        /** The waiter must keep its position until it is removed. */
        void add(Waiter waiter, StateView view) {
            for (int i = 0; i < EVENTS.size(); i++) {
                for (int j = 0; j < ALL.size(); j++) {
                    if (ALL.get(j).isEndedBy(EVENTS.get(i), waiter, view)) {
                        of(EVENTS.get(i)).add(waiter);
                        break;
                    }
                }
            }
        }

        void remove(Waiter waiter) {
            for (int i = 0; i < EVENTS.size(); i++) {
                of(EVENTS.get(i)).remove(waiter);
            }
        }

        /** The subscribers of the event in the order of the queue; read-only. */
        NavigableSet<Waiter> of(Event event) {
            return Objects.requireNonNull(byEvent.get(event));
        }
    }
}
