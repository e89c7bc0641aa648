package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RegionMessageCodec;
import dev.steppe.sim.Course;
import dev.steppe.sim.EventQueue;
import dev.steppe.sim.Script;
import dev.steppe.sim.Trace;
import dev.steppe.state.StateView;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * All regions, the links between them, and the time. Events run one after the other; what happens follows from the
 * {@link Course}. The rules are checked after every entry of every log.
 */
final class RegionWorld {
    private static final long CLUSTER_ID = 1;
    private static final long HOP_MS = 20;
    private static final long JITTER_MS = 120;
    private static final long LATE_MS = 2_500;
    /** Far more than rollouts need: a watcher that asks again and again would never let the time pass. */
    private static final int EVENTS_MAX = 50_000;

    private static final int NODE_EVENTS_MAX = 5_000;

    private final Course course;
    private final Rates rates;
    private final Setting setting;
    private final Trace trace;
    private final SimPlugin plugin;
    private final SimFleet fleet;
    private final EventQueue events = new EventQueue();
    private final RegionMessageCodec codec = new RegionMessageCodec();
    private final ExpandableArrayBuffer wire = new ExpandableArrayBuffer();
    private final Map<RegionMark, long[]> marks = new EnumMap<>(RegionMark.class);
    private final List<SimRegion> regions = new ArrayList<>();
    private final TreeSet<String> cutOff = new TreeSet<>();
    private final List<String> steps = new ArrayList<>();
    private final RolloutChecker checker;
    private Observer observer = (region, before, after) -> {};
    private @Nullable InvariantViolated violation;
    private long nowNs;
    private long sentCount;
    private long uniqueCount;
    private long countedSecond;
    private int eventsInSecond;
    private final long eventsMax;

    /** Sees every entry of every log. */
    interface Observer {
        void applied(SimRegion region, StateView before, StateView after);
    }

    RegionWorld(Course course, Rates rates, Setting setting, Trace trace, SimPlugin plugin, SimFleet fleet) {
        this.fleet = fleet;
        this.plugin = plugin;
        this.course = course;
        this.rates = rates;
        this.setting = setting;
        this.trace = trace;
        for (RegionMark mark : RegionMark.values()) {
            marks.put(mark, new long[1]);
        }
        TreeMap<String, List<Integer>> members = new TreeMap<>();
        setting.regions().forEach(region -> members.put(region, List.of(1, 2)));
        checker = new RolloutChecker(this);
        for (int i = 0; i < setting.regions().size(); i++) {
            regions.add(new SimRegion(this, i, members));
        }
        eventsMax = EVENTS_MAX
                + NODE_EVENTS_MAX
                        * regions.stream()
                                .mapToLong(region -> region.nodes().size())
                                .sum();
    }

    /** Has {@code newObserver} check entries, besides the checker of rollouts. */
    void observe(Observer newObserver) {
        observer = newObserver;
    }

    Course course() {
        return course;
    }

    Rates rates() {
        return rates;
    }

    Setting setting() {
        return setting;
    }

    SimPlugin plugin() {
        return plugin;
    }

    SimFleet fleet() {
        return fleet;
    }

    RolloutChecker checker() {
        return checker;
    }

    /** In list order. */
    List<SimRegion> regions() {
        return regions;
    }

    SimRegion region(String name) {
        return regions.get(setting.regions().indexOf(name));
    }

    Optional<SimRegion> find(String name) {
        return regions.stream().filter(region -> region.name().equals(name)).findFirst();
    }

    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(nowNs);
    }

    /** Stands for a random number, which does not repeat itself. */
    long uniqueNumber() {
        return ++uniqueCount;
    }

    /** How many messages have been put on their way between regions. */
    long sentCount() {
        return sentCount;
    }

    long nowNs() {
        return nowNs;
    }

    void met(RegionMark mark) {
        marks.getOrDefault(mark, new long[1])[0]++;
    }

    SortedMap<String, Long> coverage() {
        TreeMap<String, Long> coverage = new TreeMap<>();
        marks.forEach((mark, count) -> coverage.put(mark.label(), count[0]));
        return coverage;
    }

    /** Something that belongs into a short report of the run. */
    void tell(String who, String what) {
        trace.tell(nowNs, who, what);
        steps.add(String.format(Locale.ROOT, "%8.3f s  %-10s %s", nowNs / 1e9, who, what));
    }

    /** Something that is part of the hash, but too frequent for a report. */
    void trace(String who, String what) {
        trace.tell(nowNs, who, what);
    }

    /** What was told so far, a line each. */
    List<String> steps() {
        return steps;
    }

    /** Writes a line that is not part of the hash. */
    void write(String who, String what) {
        trace.write(nowNs, who, what);
    }

    /** Ends the run after the current event. A client would take an exception for a fault of its driver. */
    void violate(String rule, String detail) {
        if (violation == null) {
            violation = new InvariantViolated(rule, detail);
        }
    }

    /** Schedules {@code deed} after the current event, {@code delayMs} later. */
    void after(long delayMs, Runnable deed) {
        events.at(nowNs + TimeUnit.MILLISECONDS.toNanos(delayMs), deed);
    }

    /** Plays the timed steps of a script from now on. */
    void play(Script script, long faultsMs, Runnable generator) {
        long startNs = nowNs;
        script.play(
                faultsMs,
                atMs -> {
                    long atNs = startNs + TimeUnit.MILLISECONDS.toNanos(atMs);
                    runUntil(atNs - 1, () -> false);
                    nowNs = atNs;
                },
                generator);
        run(0, () -> false);
    }

    /** Runs events for {@code durationMs}, or until {@code isReached}; returns whether it was. */
    boolean run(long durationMs, BooleanSupplier isReached) {
        return runUntil(nowNs + TimeUnit.MILLISECONDS.toNanos(durationMs), isReached);
    }

    private boolean runUntil(long endNs, BooleanSupplier isReached) {
        long lookedNs = nowNs;
        while (events.nextNs() <= endNs) {
            if (events.nextNs() > lookedNs) {
                if (isReached.getAsBoolean()) {
                    return true;
                }
                lookedNs = events.nextNs();
            }
            long second = TimeUnit.NANOSECONDS.toSeconds(events.nextNs());
            eventsInSecond = second == countedSecond ? eventsInSecond + 1 : 0;
            countedSecond = second;
            if (eventsInSecond > eventsMax) {
                throw new InvariantViolated(
                        "L2", "the regions keep each other busy: more than " + eventsMax + " events in a second");
            }
            nowNs = events.nextNs();
            events.doNext();
            if (violation != null) {
                throw violation;
            }
        }
        nowNs = endNs;
        return isReached.getAsBoolean();
    }

    /** Cuts a region off from all others, or connects it again. */
    void cutOff(SimRegion region, boolean isCut) {
        boolean isChanged = isCut ? cutOff.add(region.name()) : cutOff.remove(region.name());
        if (isChanged) {
            tell(region.name(), isCut ? "is cut off" : "is connected again");
            if (isCut) {
                met(RegionMark.REGION_CUT_OFF);
            }
        }
    }

    /** Whether the region exchanges no messages with others. */
    boolean isCut(SimRegion region) {
        return region.isDown() || cutOff.contains(region.name());
    }

    void send(SimRegion from, int fromMemberId, String toName, int memberId, RegionMessage message) {
        SimRegion to = region(toName);
        String link = from.name() + " to " + toName;
        MessageFate fate = course.choose("message from " + link, rates.message(), MessageFate.ALL);
        met(fate.mark());
        if (fate != MessageFate.DELIVERED) {
            tell(from.name(), what(message) + " to " + toName + " is " + fate.text());
        }
        if (fate == MessageFate.LOST || isCut(from) || isCut(to)) {
            return;
        }
        long latencyMs = HOP_MS * (1 + Math.abs(from.position() - to.position())) + jitterMs();
        RegionMessage received = throughTheWire(message);
        Runnable delivery = () -> deliver(from, fromMemberId, to, memberId, received);
        if (fate == MessageFate.LATE) {
            after(latencyMs + LATE_MS, delivery);
            return;
        }
        after(latencyMs, delivery);
        if (fate == MessageFate.TWICE) {
            after(latencyMs + LATE_MS, delivery);
        }
    }

    private static String what(RegionMessage message) {
        if (message instanceof RegionMessage.CommandRequest request) {
            if (request.command() instanceof Command.StopGlobally) {
                return "request STOP";
            }
            return request.command() instanceof Command.MoveRollout move ? "request " + move.verb() : "request STAGE";
        }
        return message.getClass().getSimpleName();
    }

    private long jitterMs() {
        sentCount++;
        if (setting.jitterSeed() == 0) {
            return 0;
        }
        long mixed = (sentCount * 1_000_003 + setting.jitterSeed()) * 0x9E3779B97F4A7C15L;
        return Long.remainderUnsigned(mixed ^ (mixed >>> 32), JITTER_MS);
    }

    private void deliver(SimRegion from, int fromMemberId, SimRegion to, int memberId, RegionMessage message) {
        if (isCut(from) || isCut(to)) {
            return;
        }
        trace.event(from.position(), to.position(), memberId);
        if (trace.isRead()) {
            trace.write(nowNs, to.name(), "receives from " + from.name() + " " + message);
        }
        PeerIdentity peer = new PeerIdentity(CLUSTER_ID, from.name(), PeerRole.SERVER, fromMemberId, 0);
        to.server(memberId).post(new LeaderMessage.FromRegion(message, peer));
    }

    private RegionMessage throughTheWire(RegionMessage message) {
        try {
            int lengthBytes = codec.encode(message, wire, 0);
            return codec.decode(wire, 0, lengthBytes);
        } catch (MalformedBytes e) {
            throw new IllegalStateException("a message cannot be decoded: " + message, e);
        }
    }

    /** A region's log has another entry. */
    void applied(SimRegion region, Command command, StateView before, StateView after) {
        trace.event(region.position(), after.index(), after.stateHash());
        if (trace.isRead()) {
            trace.write(nowNs, region.name(), "applies " + after.index() + " " + command);
        }
        checker.check(region, command, before, after);
        observer.applied(region, before, after);
    }
}
