package dev.steppe.sim.region;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A simulated machine with its disk, its clocks and its tasks, on which one {@link SimAgent} runs after the other.
 *
 * <p>It runs the production client. Only threads, clocks, the disk, the link to the servers and the driver are
 * simulated. Templates, downloads, logs, network checks and real drivers are tested with real processes instead.
 *
 * <p>Faults hit the last region. Besides the rollout, it runs a service with {@code lost_after}, a service with
 * {@code stop_on_client_after}, and a batch job with prestart, sidecar, leader and poststop tasks.
 *
 * <ul>
 *   <li>The link is cut for 0.3 to 30 seconds, or a connected node is declared down.
 *   <li>The agent is killed between events, before a write, or right after a start.
 *   <li>The machine loses power, which loses or tears the unforced writes of the last 5 seconds, or its clock jumps an
 *       hour.
 *   <li>Records are damaged or deleted, with or without the node's id.
 *   <li>A probe finds next to no processors and memory.
 *   <li>The driver is slow, or its starts fail or seem to fail.
 *   <li>A task crashes or fails its check, at once or later, ignores the stop signal, or is restarted by an operator.
 * </ul>
 */
final class SimNode {
    /** How long a fault lasts: unnoticed, past the heartbeats, past {@code stop_on_client_after}, past all waiting. */
    private static final List<Long> OUTAGES_MS = List.of(300L, 5_000L, 12_000L, 30_000L);

    /** The kernel has written older files to the disk. */
    private static final long FLUSH_MS = 5_000;

    private static final long HOUR_MS = 3_600_000;
    private static final long EPOCH_MS = 1_700_000_000_000L;
    /** One in so many of the deviations that the rate allows. */
    private static final int RARITY = 20;

    private final SimRegion region;
    private final RegionWorld world;
    private final String name;
    private final SimRecords records = new SimRecords();
    /** The runs that drivers know, by id. */
    private final SortedMap<String, SimTask> tasks = new TreeMap<>();

    private Node declared;
    private SimAgent agent;
    private long cutUntilMs;
    private long downUntilMs;
    private long bootNs;
    private int bootCount;
    private boolean hasContactSinceBoot;
    private int wipeCount;
    private long clockOffsetMs = EPOCH_MS;

    SimNode(SimRegion region, Node declared) {
        this.region = region;
        this.declared = declared;
        world = region.world();
        name = declared.id();
        agent = new SimAgent(this);
    }

    SimRegion region() {
        return region;
    }

    /** Stays when the node gets another id. */
    String name() {
        return name;
    }

    Node declared() {
        return declared;
    }

    SimAgent agent() {
        return agent;
    }

    SimRecords records() {
        return records;
    }

    SortedMap<String, SimTask> tasks() {
        return tasks;
    }

    List<SimTask> runningTasks() {
        return tasks.values().stream().filter(SimTask::isRunning).toList();
    }

    int bootCount() {
        return bootCount;
    }

    /** A server has responded to its agent. */
    void contacted() {
        hasContactSinceBoot = true;
    }

    boolean hasContactSinceBoot() {
        return hasContactSinceBoot;
    }

    boolean isCut() {
        return world.nowMs() < cutUntilMs;
    }

    /** The monotonic clock, which counts from the boot. */
    long nanoTime() {
        return world.nowNs() - bootNs;
    }

    long wallClockMs() {
        return world.nowMs() + clockOffsetMs;
    }

    /** What a look at the machine finds. */
    Resources probe() {
        Resources whole = declared.capacity();
        if (!happens("failed probe", world.rates().machine())) {
            return whole;
        }
        world.met(RegionMark.PROBE_FAILED);
        world.tell(name, "seems to have next to no processors and memory");
        return new Resources(1, 1, whole.diskMb());
    }

    /** How the machine reacts at this point; the first choice is calm. */
    <T> T choose(String point, List<T> choices) {
        return world.course().choose(point + " on " + name, world.rates().machine(), choices);
    }

    /** Whether the machine deviates at a point that it passes often. */
    boolean happensRarely(String point) {
        return happens(point, world.rates().machine() / RARITY);
    }

    private boolean happens(String point, int permille) {
        return world.course().happens(point + " on " + name, permille);
    }

    private long drawOutageMs() {
        return world.course().draw("outage in ms on " + name, OUTAGES_MS);
    }

    void cut() {
        cutUntilMs = Math.max(cutUntilMs, world.nowMs() + drawOutageMs());
        world.met(RegionMark.NODE_CUT_OFF);
        world.tell(name, "is cut off for " + (cutUntilMs - world.nowMs()) + " ms");
        agent.link().cut();
    }

    /** Another agent starts after a while. */
    void killAgent(String occasion) {
        agent.close();
        downUntilMs = Math.max(downUntilMs, world.nowMs() + drawOutageMs());
        world.met(RegionMark.AGENT_KILLED);
        world.tell(name, "its agent is killed " + occasion + ", for " + (downUntilMs - world.nowMs()) + " ms");
        world.after(downUntilMs - world.nowMs(), () -> {
            if (world.nowMs() >= downUntilMs) {
                startAgent();
            }
        });
    }

    private void startAgent() {
        if (!agent.isAlive()) {
            world.tell(name, "starts its agent");
            agent = new SimAgent(this);
            agent.start();
        }
    }

    void reboot() {
        killAgent("by a power cut");
        world.met(RegionMark.NODE_REBOOTED);
        region.taskChecker().rebooted(this);
        bootCount++;
        hasContactSinceBoot = false;
        bootNs = world.nowNs();
        runningTasks().forEach(SimTask::vanish);
        records.cutPower(world.nowMs() - FLUSH_MS, happens("torn files", 500));
        if (happens("forgotten runs", 500)) {
            tasks.clear();
        }
    }

    void damageRecords() {
        killAgent("and its records are damaged");
        world.met(RegionMark.RECORDS_DAMAGED);
        region.taskChecker().losesRecords(this);
        records.damage(() -> happens("damage", 500));
    }

    void wipe(boolean losesId) {
        killAgent("and its " + (losesId ? "directory is" : "records are") + " wiped");
        world.met(RegionMark.RECORDS_WIPED);
        region.taskChecker().forgets(this);
        records.wipe();
        if (losesId) {
            declared = Node.of(name + "-" + ++wipeCount, declared.datacenter(), declared.capacity());
        }
    }

    void setClock() {
        boolean isAhead = !happens("clock set back", 500);
        clockOffsetMs += isAhead ? HOUR_MS : -HOUR_MS;
        world.met(RegionMark.CLOCK_SET);
        world.tell(name, "its clock is set an hour " + (isAhead ? "ahead" : "back"));
    }

    /** One of the running tasks, if there is any. */
    Optional<SimTask> drawTask() {
        List<SimTask> running = runningTasks();
        return running.isEmpty()
                ? Optional.empty()
                : Optional.of(running.get(world.course().draw("task on " + name, running.size())));
    }

    /** Ends all faults now. */
    void recover() {
        cutUntilMs = 0;
        downUntilMs = 0;
        startAgent();
    }
}
