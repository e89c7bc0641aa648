package dev.steppe.search.fleet;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.GoalTerms;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.model.placement.MoveObstacle.Kind;
import dev.steppe.search.Hindrance;
import dev.steppe.search.Search;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/** Puts the result of a search, and what prevents a better one, into words. Used once. */
final class OutcomeReport {
    private static final int EXAMPLES_MAX = 5;

    private final FleetProblem fleet;
    private final Search search;
    private final GoalTerms goal;
    private final List<Entry> entries;
    private final int[] after;
    private final Map<Pin, Set<Allocation.Slot>> held = new LinkedHashMap<>();

    OutcomeReport(FleetProblem fleet, Search search, GoalTerms goal) {
        this.fleet = fleet;
        this.search = search;
        this.goal = goal;
        entries = fleet.allocations.entries;
        after = IntStream.range(0, entries.size()).map(search::nodeOf).toArray();
    }

    /** The outcome, given the numbers of violations of the embedder's rules. */
    FleetSearch.Outcome of(long violationsBefore, long violationsAfter) {
        int[] before = fleet.allocations.starts();
        List<String> figures = new ArrayList<>();
        for (Figure figure : fleet.figures) {
            String text = figure.describe(before, after);
            if (!text.isEmpty()) {
                figures.add(text + (figure.name().equals(FleetProblem.BROKEN) ? brokenExample() : ""));
            }
        }
        if (violationsBefore > 0) {
            figures.add("violations of the program's rules: " + violationsBefore + " before, " + violationsAfter
                    + " after");
        }
        Search.Shortage shortage = search.shortage();
        List<MoveObstacle> obstacles = hindrances(shortage == Search.Shortage.NONE);
        boolean breaksOwnRules = goal.repairs() && violationsAfter > 0;
        if (breaksOwnRules) {
            obstacles.add(general(Kind.RULE, "a rule of the program stays broken"));
        }
        boolean staysOverfull = fleet.overfullCount(after) > 0;
        if (staysOverfull && obstacles.isEmpty() && shortage == Search.Shortage.NONE) {
            obstacles.add(general(Kind.CAPACITY, "no allocation that the goal covers relieves the overfull nodes"));
        }
        if (shortage != Search.Shortage.NONE) {
            obstacles.add(
                    shortage == Search.Shortage.MOVES
                            ? general(Kind.MOVES_MAX, "allow more moves to go on")
                            : general(Kind.EFFORT, "the search was cut short; allow more effort to go on"));
        }
        obstacles.addAll(fleet.failing.obstacles());
        boolean isSound = !breaksOwnRules && fleet.brokenCount(after) == 0 && !staysOverfull;
        return new FleetSearch.Outcome(figures, obstacles, isSound && shortage == Search.Shortage.NONE);
    }

    private static MoveObstacle general(Kind kind, String reason) {
        return new MoveObstacle(kind, reason, 0, List.of());
    }

    private String brokenExample() {
        for (int item = entries.size() - 1; item >= 0; item--) {
            Entry entry = entries.get(item);
            boolean isLeft = !entry.isWanted() && after[item] == entry.home && entry.cohort.sample != null;
            String violation = isLeft && search.isAtFault(item) ? fleet.violationOf(entry) : null;
            if (violation != null) {
                return ", such as " + entry.slot.name() + " (" + violation + ")";
            }
        }
        return "";
    }

    /**
     * The obstacles to a better result. A search that stops early leaves much undone that nothing else prevents, so
     * then only pins are reported.
     */
    private List<MoveObstacle> hindrances(boolean hasEnded) {
        for (Hindrance hindrance : search.hindrances()) {
            Entry entry = entries.get(hindrance.item());
            if (!entry.isVariable() && hindrance.cause() == Hindrance.Cause.FIXED) {
                hold(Objects.requireNonNull(entry.pin), entry);
            } else if (entry.isVariable() && hasEnded) {
                hold(causeOf(hindrance.cause()), entry);
            }
        }
        for (Entry entry : goal.nodeCost() > 0 ? entries : List.<Entry>of()) {
            if (entry.pin != null) { // It keeps its node in use.
                hold(entry.pin, entry);
            }
        }
        List<MoveObstacle> obstacles = new ArrayList<>();
        held.forEach((cause, slots) -> obstacles.add(new MoveObstacle(
                cause.kind(),
                cause.reason(),
                slots.size(),
                slots.stream().limit(EXAMPLES_MAX).toList())));
        obstacles.sort(Comparator.comparing(MoveObstacle::kind).thenComparingInt(obstacle -> -obstacle.count()));
        return obstacles;
    }

    private void hold(Pin cause, Entry entry) {
        if (cause.isObstacle()) {
            held.computeIfAbsent(cause, _ -> new LinkedHashSet<>()).add(entry.slot);
        }
    }

    private static Pin causeOf(Hindrance.Cause cause) {
        return switch (cause) {
            case FIXED, RULE -> new Pin(Kind.RULE, "a constraint, a port or a check refuses the better nodes", true);
            case CAPACITY -> new Pin(Kind.CAPACITY, "the better nodes lack room", true);
            case PREFERENCE ->
                new Pin(Kind.RULE, "a move would harm a spread, an affinity or the distance between replicas", true);
            case THRESHOLD -> new Pin(Kind.THRESHOLD, "a move would gain too little for its cost", true);
        };
    }
}
