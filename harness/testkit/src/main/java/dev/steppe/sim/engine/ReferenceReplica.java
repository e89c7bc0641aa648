package dev.steppe.sim.engine;

import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;

/**
 * A fourth replica, which applies each committed entry as soon as any server does. It publishes a view after every
 * entry for the checkers, takes no shortcuts, and never restarts. The servers apply in batches and restore snapshots,
 * and must still have the same outcomes and records (H1, H2).
 */
final class ReferenceReplica {
    /** A server that is further behind is compared when it has caught up. */
    private static final int HISTORY_ENTRIES = 256;

    private final EngineWorld world;
    private final Findings findings;
    private final CommandCodec codec = new CommandCodec();
    private final EngineFsm fsm;
    private final EngineFsm withShortcuts = EngineFsm.ofLog(_ -> {}, HistorySink.NONE);
    private final ReadsChecker reads;
    private final PlacementChecker placement;
    private final EvictionChecker evictions;
    private final DeploymentChecker deployments;
    private final MoveChecker moves;
    private final BudgetChecker budgets;
    private final QueueHistory queueHistory;
    private final OvertakingChecker overtaking;
    private final RetentionChecker retention;
    private final TreeMap<Long, AppliedEntry> history = new TreeMap<>();
    private StateView view = StateStore.ofEmptyLog().view();
    private BiConsumer<AppliedEntry, DirectBuffer> listener = (entry, bytes) -> {};

    ReferenceReplica(EngineWorld world) {
        this.world = world;
        findings = world.findings();
        fsm = EngineFsm.withoutShortcuts(StateStore.ofEmptyLog(), newer -> view = newer);
        reads = new ReadsChecker(findings);
        placement = new PlacementChecker(findings, world::wallClockMs);
        evictions = new EvictionChecker(findings, history);
        deployments = new DeploymentChecker(findings);
        moves = new MoveChecker(findings);
        budgets = new BudgetChecker(findings);
        queueHistory = new QueueHistory(findings, world.setup().hasServerFaults());
        overtaking = new OvertakingChecker(findings, queueHistory);
        retention = new RetentionChecker(
                findings, world.setup().scheduling().retention().jobMs());
    }

    StateView view() {
        return view;
    }

    /** The view at {@code index} and all later ones; empty if that view is too old. */
    List<StateView> viewsSince(long index) {
        return history.containsKey(index)
                ? history.tailMap(index).values().stream()
                        .map(AppliedEntry::after)
                        .toList()
                : List.of();
    }

    MoveChecker moves() {
        return moves;
    }

    QueueHistory queueHistory() {
        return queueHistory;
    }

    /** Passes each further entry and its bytes to {@code newListener} too. */
    void listen(BiConsumer<AppliedEntry, DirectBuffer> newListener) {
        listener = listener.andThen(newListener);
    }

    /** A server has applied an entry, perhaps not as the first. */
    void applied(EntryPosition at, DirectBuffer bytes, CommandOutcome outcome) {
        if (at.index() > view.index()) {
            apply(at, bytes);
        }
        AppliedEntry entry = history.get(at.index());
        if (entry != null && !entry.outcome().equals(outcome)) {
            findings.violate("H1", "entry " + at.index() + " has two outcomes: " + entry.outcome() + ", " + outcome);
        }
    }

    private void apply(EntryPosition at, DirectBuffer bytes) {
        Command command = decode(bytes);
        StateView before = view;
        CommandOutcome outcome = fsm.apply(at, bytes, 0, bytes.capacity());
        fsm.applied(at.index(), at.logTimeMs());
        compareShortcuts(at, bytes, outcome);
        AppliedEntry entry = new AppliedEntry(at.term(), command, outcome, before, view);
        world.write("log", () -> "entry " + view.index() + " at " + view.logTimeMs() + " " + command + " " + outcome);
        history.put(at.index(), entry);
        if (history.size() > HISTORY_ENTRIES) {
            history.pollFirstEntry();
        }
        listener.accept(entry, bytes);
        reads.check(entry);
        if (before.follows(ApplyRule.MOVES_SECURE_SUCCESSORS)) {
            moves.check(entry);
        }
        placement.check(entry);
        evictions.check(entry);
        deployments.check(entry);
        if (ApplyRule.MOVES_SECURE_SUCCESSORS.holdsAt(world.setup().level())) { // Earlier plans know no budget.
            budgets.check(entry);
        }
        queueHistory.follow(entry);
        overtaking.check(entry);
        retention.check(entry);
        world.leadership().check(entry);
    }

    /** Compares the hash after every entry, where servers show it only after a batch. */
    private void compareShortcuts(EntryPosition at, DirectBuffer bytes, CommandOutcome expected) {
        long countBefore = withShortcuts.shortcutCount();
        boolean isEqual = withShortcuts.apply(at, bytes, 0, bytes.capacity()).equals(expected)
                && withShortcuts.stateHash() == fsm.stateHash();
        withShortcuts.applied(at.index(), at.logTimeMs());
        findings.check(isEqual, "H1", "a shortcut has another result at", at.index());
        if (withShortcuts.shortcutCount() > countBefore) {
            findings.met(EngineMark.PLAN_TOOK_SHORTCUT);
        }
    }

    Command decode(DirectBuffer bytes) {
        try {
            return codec.decode(bytes, 0, bytes.capacity());
        } catch (MalformedBytes e) {
            throw new IllegalStateException("an applied entry cannot be decoded", e);
        }
    }

    /** A server publishes a view. */
    void compare(int memberId, StateView published) {
        Map.Entry<Long, AppliedEntry> last = history.floorEntry(published.index());
        if (last == null) {
            return;
        }
        StateView expected = last.getValue().after();
        long sinceIndex = published.journal().sinceIndex();
        if (sinceIndex == published.index() || published.stateHash() != expected.stateHash()) {
            compareAll(memberId, published, expected);
            findings.check(published.stateHash() == expected.stateHash(), "H1", "another hash at", published.index());
        }
        if (published.follows(ApplyRule.IMAGES_ARE_COMPACT)) {
            boolean isSame = published.tableIndexes().equals(expected.tableIndexes());
            findings.check(isSame, "H1", "other indexes of tables at", published.index());
        }
        for (Allocation row : published.journal().allocationRows()) {
            findings.check(row.equals(expected.allocation(row.id())), "H1", "a server has another allocation", row);
        }
        Map.Entry<Long, AppliedEntry> first = history.floorEntry(sinceIndex);
        if (first != null && first.getKey() < last.getKey()) {
            Collection<AppliedEntry> batch =
                    history.subMap(sinceIndex, false, published.index(), true).values();
            reads.checkJournalOfBatch(published, first.getValue().after(), batch);
        }
    }

    /** Compares all records of the servers, which have applied every entry. */
    void compareAll(Collection<EngineServer> servers) {
        reads.checkAll(view);
        servers.forEach(server -> compareAll(server.memberId(), server.view(), view));
    }

    private void compareAll(int memberId, StateView published, StateView expected) {
        String difference = ViewRecords.of(expected).differenceTo(ViewRecords.of(published));
        findings.check(difference.isEmpty(), "H1", "server " + memberId + " at " + published.index(), difference);
    }
}
