package dev.steppe.leader;

import dev.steppe.base.InvariantBroken;
import dev.steppe.rebalance.DrainSearch;
import dev.steppe.runtime.BlockingAgent;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the searches for room of drains. An attempt reads the whole fleet, which may take seconds, so this agent shares
 * no thread. It makes one attempt in a duty cycle, and notices between two attempts that the search was given up.
 *
 * <p>The leader agent publishes the search that it awaits, and receives the result in its mailbox. A search that throws
 * is logged, and has found no room.
 */
final class SearchAgent implements WakeableAgent, BlockingAgent, DrainSearch.Runner {
    /** The heap that a search may take for each live allocation; 600 bytes were measured. */
    private static final long ITEM_BYTES = 800;

    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final Mailbox<LeaderMessage.Internal> toLeader;
    private final ServerWatch watch;
    private final WakeupSignal signal = new WakeupSignal();
    /** Written by the leader agent. */
    private final Published<Optional<DrainSearch>> awaited = new Published<>(Optional.empty());

    private long heapBytes = Long.MAX_VALUE;
    private @Nullable DrainSearch search;
    private DrainSearch.@Nullable Result result;
    private boolean isReported;

    SearchAgent(Mailbox<LeaderMessage.Internal> toLeader, ServerWatch watch) {
        this.toLeader = toLeader;
        this.watch = watch;
    }

    /** The state and a search together get at most half of this heap. Call it before the agent runs. */
    void limitHeap(long bytes) {
        heapBytes = bytes;
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return signal;
    }

    @Override
    public boolean isDormant() {
        return search == null || isReported;
    }

    @Override
    public String roleName() {
        return "search";
    }

    @Override
    public void run(DrainSearch next) {
        awaited.publish(Optional.of(next));
        signal.raise();
    }

    @Override
    public void cancel() {
        awaited.publish(Optional.empty());
    }

    @Override
    public int doWork() {
        DrainSearch current = awaited.get().orElse(null);
        if (current == null || !current.equals(search)) {
            search = current;
            result = null;
            isReported = false;
        }
        if (current == null || isReported) {
            return 0;
        } else if (result == null) {
            result = fitsHeap(current.view()) ? attempt(current) : DrainSearch.Result.NO_ROOM;
            return 1;
        }
        isReported = toLeader.offer(new LeaderMessage.RoomSearched(current, result));
        return isReported ? 1 : 0;
    }

    /**
     * Whether the heap has room for the search. Nobody has requested the search, so it must not put the leader at risk.
     */
    private boolean fitsHeap(StateView view) {
        int liveCount =
                IntStream.range(0, view.nodeCount()).map(view::liveCountOn).sum();
        long neededBytes = 2 * (view.sizeBytes() + ITEM_BYTES * liveCount);
        if (neededBytes > heapBytes) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "a drain cannot search " + liveCount + " allocations for room with a heap of " + (heapBytes >> 20)
                            + " MiB: give the servers -Xmx" + ((neededBytes >> 20) + 1) + "m or more, or add a node");
        }
        return neededBytes <= heapBytes;
    }

    private DrainSearch.@Nullable Result attempt(DrainSearch current) {
        try {
            return current.attempt();
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            LOG.log(System.Logger.Level.WARNING, "the search for room for a drain has failed, and will be repeated", e);
            watch.searchFailed(e);
            return DrainSearch.Result.NO_ROOM;
        }
    }
}
