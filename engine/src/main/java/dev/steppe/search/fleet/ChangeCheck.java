package dev.steppe.search.fleet;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.search.Search;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import dev.steppe.search.spi.ArrangementRule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Has the planner, and fresh instances of the embedder's rules, check the changes that a search proposes. Each change
 * is checked against the state after those before it. Used once.
 */
final class ChangeCheck {
    /** The most passes over the refused moves, each of which may have become valid after later ones. */
    private static final int PASSES_MAX = 16;

    /** The accepted changes, in the order in which they were accepted. */
    final List<Accepted> accepted = new ArrayList<>();

    final List<Entry> refused = new ArrayList<>();
    /** The violations of all rules of the embedder. */
    long violationsBefore;

    long violationsAfter;

    private final PlacementTrial trial;
    private final Search search;
    private final List<ArrangementRule> rules;

    /** An allocation, and its provisional row on the new node. */
    record Accepted(Entry entry, Allocation successor) {}

    /** {@code trial} must be unchanged, and ends with the accepted changes. */
    ChangeCheck(PlacementTrial trial, Search search, List<ArrangementRule> rules) {
        this.trial = trial;
        this.search = search;
        this.rules = rules;
    }

    /** Moves are made one by one if {@code isOrdered}, and else all at once. The wanted allocations follow. */
    void run(List<Entry> changes, boolean isOrdered) {
        List<Entry> moves = changes.stream().filter(entry -> !entry.isWanted()).toList();
        int[] atStart = violationCounts();
        if (isOrdered) {
            moveInTurn(moves);
        } else {
            moves.forEach(entry -> trial.stop(entry.live()));
            for (Entry move : moves) {
                if (!place(move)) {
                    refused.add(move);
                }
            }
        }
        for (Entry change : changes) {
            if (change.isWanted()) {
                placeWanted(change);
            }
        }
        refuseBrokenGangs();
        if (refused.isEmpty() && !accepted.isEmpty() && exceeds(atStart)) { // Dropping changes may have broken a rule.
            refused.add(accepted.remove(accepted.size() - 1).entry);
        }
        violationsBefore = Arrays.stream(atStart).asLongStream().sum();
        violationsAfter = Arrays.stream(violationCounts()).asLongStream().sum();
    }

    private void moveInTurn(List<Entry> moves) {
        List<Entry> left = moves;
        for (int pass = 0, countBefore = -1; pass < PASSES_MAX && left.size() != countBefore; pass++) {
            countBefore = left.size();
            List<Entry> next = new ArrayList<>();
            for (Entry entry : left) {
                if (!move(entry)) {
                    next.add(entry);
                }
            }
            left = next;
        }
        refused.addAll(left);
    }

    private boolean move(Entry entry) {
        int to = search.nodeOf(entry.item);
        int[] before = violationCounts();
        tell(entry.item, entry.home, to);
        boolean breaksRule = exceeds(before);
        tell(entry.item, to, entry.home);
        if (breaksRule) {
            return false;
        }
        trial.stop(entry.live());
        boolean isPlaced = place(entry);
        if (!isPlaced) {
            trial.keep(entry.live());
        }
        return isPlaced;
    }

    private void placeWanted(Entry entry) {
        Entry replaced = entry.replaced;
        if (replaced != null) {
            trial.stop(replaced.live());
        }
        boolean isPlaced = place(entry);
        if (!isPlaced) {
            refused.add(entry);
        }
        if (replaced != null && isPlaced) {
            tell(replaced.item, replaced.home, entry.home);
        } else if (replaced != null) {
            trial.keep(replaced.live());
        }
    }

    private boolean place(Entry entry) {
        int to = search.nodeOf(entry.item);
        Allocation successor = trial.place(entry.work(), to);
        if (successor != null) {
            accepted.add(new Accepted(entry, successor));
            tell(entry.item, entry.home, to);
        }
        return successor != null;
    }

    private void refuseBrokenGangs() {
        Set<JobKey> broken = new HashSet<>(); // look-up only
        for (Entry entry : refused) {
            if (entry.isWanted() && entry.cohort.job().allAtOnce()) {
                broken.add(entry.slot.job());
            }
        }
        accepted.removeIf(each -> each.entry.isWanted() && broken.contains(each.entry.slot.job()));
    }

    private void tell(int item, int from, int to) {
        rules.forEach(rule -> rule.move(item, from, to));
    }

    private int[] violationCounts() {
        return rules.stream().mapToInt(ArrangementRule::violationCount).toArray();
    }

    private boolean exceeds(int[] counts) {
        for (int i = 0; i < counts.length; i++) {
            if (rules.get(i).violationCount() > counts[i]) {
                return true;
            }
        }
        return false;
    }
}
