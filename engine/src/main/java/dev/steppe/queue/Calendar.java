package dev.steppe.queue;

import dev.steppe.claim.MoveHold;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.rank.preempt.EvictionIndex;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What is used over time: when each live allocation ends, by node and by account (a quota or a limit). Owned by one
 * thread.
 *
 * <p><b>Goal.</b> Reservations and backfill, as in EASY backfilling, ask one question: when is this much free here at
 * the latest? The calendar answers it at a cost that follows the changes of the state, not the size of the fleet.
 *
 * <p><b>Method.</b> Each live allocation is an {@link Ending}. Batch work ends at its time limit, or at
 * {@link Ending#SOME_TIME} if it has none; a service ends {@link Ending#NEVER}. A node has its free capacity and its
 * endings sorted by time, and a {@link NodeOutlook} adds these up until they cover a need. An {@link AccountOutlook}
 * has the same order for an account. The calendar reads a node or an account when that is first asked for. From then
 * on, a changed allocation replaces one ending, and discards the sums of its node. The passing of time changes nothing,
 * since all times are absolute log times.
 *
 * <p>The calendar has facts only, and the room that moves keep free. {@link ClaimTable} and {@link Account} add what is
 * promised to waiting jobs, and a {@link Horizon} combines both for one of them.
 *
 * <p><b>Example.</b> At 9:00, a node of 8 cores runs batch work of 4 cores until 10:00, batch work of 2 cores until
 * 12:00, and a service of 1 core.
 *
 * <pre>
 * from         9:00   10:00   12:00
 * free cores   1      5       7
 * </pre>
 *
 * <p>A job of 5 cores can start at 10:00, one of 7 at 12:00, and one of 8 never. If the job of 7 reserves the node, a
 * later job of 1 core is backfilled at once if its time limit is two hours, and waits if it is four.
 *
 * <p><b>Constants.</b> {@link #ENDINGS_MAX} trades the leader's heap against reading nodes again. Beyond it the next
 * view drops all cached nodes, which needs no record of their use, and changes no answer. The value is a round bound,
 * not a measured optimum.
 */
final class Calendar {
    /** The most endings that are cached for nodes; see the comment on the class. */
    private static final int ENDINGS_MAX = 200_000;

    private final EvictionIndex evictions;
    private final Map<AccountId, AccountOutlook> accounts = new HashMap<>(); // look-up only
    private @Nullable NodeEntry[] nodes = new NodeEntry[0];
    private final Map<JobKey, BitSet> nodesOfJobs = new HashMap<>(); // look-up only
    /** By stalled gang, the latest end of a member on which a reservation may count; look-up only. */
    private final Map<JobKey, Long> stalled = new HashMap<>();

    private final Int2ObjectHashMap<Rooms> roomsByPriority = new Int2ObjectHashMap<>(); // the order does not matter

    /** The nodes whose room was computed, or that have changed since they were read. */
    private final BitSet inUse = new BitSet();

    private StateView view;
    private @Nullable MoveHold[] holds = new MoveHold[0]; // by ordinal
    private int endingCount;
    private long readCount;

    /** What is known of one node; a field is null until it is needed. */
    private static final class NodeEntry {
        private @Nullable List<Ending> endings; // by time
        private @Nullable NodeAmounts free;
        private @Nullable NodeOutlook outlook;
    }

    /** The {@link #room} of the nodes for one priority, side by side, since searches read them all. */
    private static final class Rooms {
        private @Nullable NodeAmounts[] byOrdinal = {};

        @Nullable
        NodeAmounts on(int ordinal) {
            return ordinal < byOrdinal.length ? byOrdinal[ordinal] : null;
        }

        void set(int ordinal, NodeAmounts room) {
            byOrdinal = ordinal < byOrdinal.length ? byOrdinal : Arrays.copyOf(byOrdinal, 2 * ordinal + 1);
            byOrdinal[ordinal] = room;
        }

        void forget(int ordinal) {
            if (ordinal < byOrdinal.length) {
                byOrdinal[ordinal] = null;
            }
        }
    }

    Calendar(StateView view, EvictionIndex evictions) {
        this.view = view;
        this.evictions = evictions;
    }

    StateView view() {
        return view;
    }

    /** Switches to the next view. The caller then reports each change in it. */
    void onView(StateView after) {
        view = after;
        if (endingCount > ENDINGS_MAX) {
            nodes = new NodeEntry[0];
            roomsByPriority.clear();
            inUse.clear();
            endingCount = 0;
        }
    }

    /** These ordinals mean other nodes in the current view, or none. */
    void onRenumbering(BitSet ordinals) {
        nodesOfJobs.clear();
        for (int ordinal = ordinals.nextSetBit(0); ordinal >= 0; ordinal = ordinals.nextSetBit(ordinal + 1)) {
            onNode(ordinal);
            NodeEntry entry = ordinal < nodes.length ? nodes[ordinal] : null;
            if (entry != null && entry.endings != null) {
                endingCount -= entry.endings.size();
                entry.endings = null;
            }
        }
    }

    /** The node has changed, or what may be evicted on it. */
    void onNode(int ordinal) {
        NodeEntry entry = ordinal < nodes.length ? nodes[ordinal] : null;
        if (entry != null) {
            entry.free = null;
            entry.outlook = null;
            inUse.set(ordinal);
        }
        if (inUse.get(ordinal)) {
            roomsByPriority.values().forEach(rooms -> rooms.forget(ordinal));
        }
    }

    /** The allocation is new, has ended or has another version; {@code ordinal} is -1 if its node is gone. */
    void onAllocation(AllocationCursor now, int ordinal, List<AccountId> ofAllocation) {
        NodeEntry entry = ordinal >= 0 && ordinal < nodes.length ? nodes[ordinal] : null;
        List<Ending> endings = entry == null ? null : entry.endings;
        AllocationId id = now.id();
        BitSet ofJob = (nodesOfJobs.isEmpty() || ordinal < 0) ? null : nodesOfJobs.get(now.job());
        if (ofJob != null && !now.isTerminal()) {
            ofJob.set(ordinal);
        }
        if (ordinal >= 0) {
            onNode(ordinal);
        }
        if (endings != null) {
            endingCount -= endings.removeIf(ending -> ending.id().equals(id)) ? 1 : 0;
            if (!now.isTerminal()) {
                Ending ending = endingOf(now);
                endings.add(-1 - Collections.binarySearch(endings, ending, Ending.BY_TIME), ending);
                endingCount++;
            }
        }
        for (AccountId account : ofAllocation) {
            AccountOutlook outlook = accounts.get(account);
            if (outlook != null) {
                outlook.remove(id);
                if (!now.isTerminal()) {
                    outlook.add(endingOf(now));
                }
            }
        }
    }

    /**
     * False only if the job has no live allocation on the node. Follows the job until it is {@link #forget forgotten}.
     */
    boolean mayRunOn(JobKey job, int ordinal) {
        BitSet ordinals = nodesOfJobs.get(job);
        if (ordinals == null) {
            ordinals = new BitSet();
            for (AllocationCursor row = view.cursorOfJob(job); row.nextLive(row.position() + 1); ) {
                NodeRow node = view.node(row.nodeId());
                if (node != null) {
                    ordinals.set(node.ordinal());
                }
            }
            nodesOfJobs.put(job, ordinals);
        }
        return ordinals.get(ordinal);
    }

    /**
     * The gang waits for a member, so reservations count only on those of its other members that reach their time limit
     * by {@code lastEndMs}. If this returns true, the caller reports each live allocation of the gang.
     */
    boolean stall(JobKey gang, long lastEndMs) {
        if (stalled.getOrDefault(gang, Ending.NEVER) <= lastEndMs) {
            return false;
        }
        stalled.put(gang, lastEndMs);
        return true;
    }

    /** The gang waits no longer. If this returns true, the caller reports each live allocation of the gang. */
    boolean unstall(JobKey gang) {
        return stalled.remove(gang) != null;
    }

    private Ending endingOf(AllocationCursor live) {
        Ending ending = Ending.of(live, view);
        Long lastEndMs = stalled.get(ending.job());
        return lastEndMs != null && ending.endMs() > lastEndMs ? ending.at(Ending.NEVER) : ending;
    }

    void forget(JobKey job) {
        nodesOfJobs.remove(job);
    }

    /** Sets the room that moves keep free, by ordinal. The caller then reports each node for which that has changed. */
    void hold(@Nullable MoveHold[] newHolds) {
        holds = newHolds;
    }

    /**
     * The room that moves hold on the node against a job that preempts with this priority; 0 = it does not preempt. The
     * {@code job} may be the job for which they make room; null = any other job.
     */
    NodeAmounts held(int ordinal, @Nullable JobKey job, int priority) {
        MoveHold hold = ordinal < holds.length ? holds[ordinal] : null;
        return hold == null || (priority != 0 && hold.yieldsTo(priority)) ? NodeAmounts.NONE : hold.against(job);
    }

    boolean isHeld(int ordinal) {
        return ordinal < holds.length && holds[ordinal] != null;
    }

    /** What is free for this job: like {@link #free(int)}, plus the room of moves that the job may take. */
    NodeAmounts free(int ordinal, @Nullable JobKey job, int priority) {
        NodeAmounts held = held(ordinal, job, priority);
        return held.equals(held(ordinal, null, 0))
                ? free(ordinal)
                : NodeAmounts.freeOn(ordinal, view).minus(held);
    }

    /** The room of the node that no live allocation uses, and no move holds. */
    NodeAmounts free(int ordinal) {
        NodeEntry entry = entryOf(ordinal);
        if (entry.free == null) {
            entry.free = NodeAmounts.freeOn(ordinal, view).minus(held(ordinal, null, 0));
        }
        return entry.free;
    }

    /** The largest part of an amount that is not free, in millionths; -1 if the node is not ready or too small. */
    long lackOn(int ordinal, NodeAmounts need) {
        long lack = need.lackOn(ordinal, view);
        boolean hasParts = need.coreCount() > 0 || need.deviceThousandths() > 0;
        return lack < 0 || !hasParts ? lack : Math.max(lack, need.lackOfPartsIn(free(ordinal)));
    }

    /** The most that a job of this priority can have of the node by preemption; 0 = without preemption. */
    NodeAmounts room(int ordinal, int priority) {
        if (priority == 0) {
            return free(ordinal);
        }
        Rooms rooms = roomsByPriority.computeIfAbsent(priority, (int _) -> new Rooms());
        NodeAmounts room = rooms.on(ordinal);
        if (room == null) {
            room = free(ordinal, null, priority);
            for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                if (PreemptionSearch.isEvictable(live, priority, view)) {
                    room = room.plus(NodeAmounts.of(live.resources(), live.held()));
                }
            }
            rooms.set(ordinal, room);
            inUse.set(ordinal);
        }
        return room;
    }

    /** Whether the node is ready, and its {@link #room} covers {@code need}. Reads no allocation of most full nodes. */
    boolean hasRoom(int ordinal, int priority, NodeAmounts need) {
        return ((priority != 0 && mayEvictOn(ordinal, priority)) || need.mayBeFreeOn(ordinal, view))
                && room(ordinal, priority).covers(need)
                && view.nodeAt(ordinal).isReady();
    }

    /** The eviction index outlasts this calendar, but after a change it costs more than the {@link #room} itself. */
    private boolean mayEvictOn(int ordinal, int priority) {
        return inUse.get(ordinal) || evictions.mayHaveVictimsOn(ordinal, priority, view);
    }

    /** False only if a job of this priority can evict nothing. */
    boolean mayEvictAnywhere(int priority) {
        return evictions.mayHaveVictims(priority, view);
    }

    /** What comes free on the node and when, if only batch work ends. Valid for this view. */
    NodeOutlook outlook(int ordinal) {
        NodeEntry entry = entryOf(ordinal);
        if (entry.outlook != null) {
            return entry.outlook;
        }
        if (entry.endings == null) {
            entry.endings = new ArrayList<>(view.liveCountOn(ordinal));
            for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                entry.endings.add(endingOf(live));
            }
            entry.endings.sort(Ending.BY_TIME);
            endingCount += entry.endings.size();
            readCount += entry.endings.size();
        }
        entry.outlook = new NodeOutlook(free(ordinal), entry.endings);
        return entry.outlook;
    }

    /** The account over time. The first call for an account visits every live allocation. */
    AccountOutlook outlook(AccountId account) {
        AccountOutlook outlook = accounts.get(account);
        if (outlook == null) {
            outlook = new AccountOutlook(account);
            for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
                for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                    if (account.isUsedBy(live, view)) {
                        outlook.add(endingOf(live));
                        readCount++;
                    }
                }
            }
            accounts.put(account, outlook);
        }
        return outlook;
    }

    /** How many allocations it has read on demand. */
    long readCount() {
        return readCount;
    }

    private NodeEntry entryOf(int ordinal) {
        if (ordinal >= nodes.length) {
            nodes = Arrays.copyOf(nodes, Math.max(view.nodeCount(), 2 * nodes.length));
        }
        NodeEntry entry = nodes[ordinal];
        if (entry == null) {
            entry = new NodeEntry();
            nodes[ordinal] = entry;
        }
        return entry;
    }
}
