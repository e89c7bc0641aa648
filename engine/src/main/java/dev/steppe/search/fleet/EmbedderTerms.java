package dev.steppe.search.fleet;

import dev.steppe.search.Problem;
import dev.steppe.search.spi.ArrangementCost;
import dev.steppe.search.spi.ArrangementRule;
import dev.steppe.search.spi.Inventory;
import dev.steppe.search.spi.LoadCost;
import dev.steppe.search.spi.MoveListener;
import dev.steppe.search.spi.PlacementCost;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The terms and rules of an embedder. Each is wrapped, so that an exception or a useless number ends the search with
 * one IllegalArgumentException that names the term. Immutable.
 *
 * @param transients the measures that stay taken on the source of a move
 */
public record EmbedderTerms(
        List<Term<LoadCost>> loadCosts,
        List<Term<PlacementCost>> placementCosts,
        List<Term<ArrangementCost>> arrangementCosts,
        List<Term<ArrangementRule>> rules,
        List<String> transients) {
    public static final EmbedderTerms NONE = new EmbedderTerms(List.of(), List.of(), List.of(), List.of(), List.of());

    /** The largest usable cost: beside a larger cost, a double has no digits left for the others. */
    private static final double COST_MAX = 1e18;

    /** How one term is created for a search. */
    public record Term<T>(String name, double weight, Function<Inventory, ? extends T> factory) {
        private T create(Inventory inventory) {
            T created;
            try {
                created = factory.apply(inventory);
            } catch (RuntimeException e) {
                throw threw(e, "when it was created");
            }
            if (created == null) {
                throw failure("was created as null; return an instance", null);
            }
            return created;
        }

        private IllegalArgumentException threw(RuntimeException cause, String where) {
            return failure("threw " + cause + " " + where + "; correct the term", cause);
        }

        private IllegalArgumentException returned(double cost, String where) {
            return failure(
                    "returned " + cost + " " + where + "; return a number within ±1e18, and forbid with a rule", null);
        }

        private IllegalArgumentException failure(String text, @Nullable RuntimeException cause) {
            return new IllegalArgumentException("the term \"" + name + "\" " + text, cause);
        }
    }

    /** Takes ordered copies. */
    public EmbedderTerms {
        loadCosts = List.copyOf(loadCosts);
        placementCosts = List.copyOf(placementCosts);
        arrangementCosts = List.copyOf(arrangementCosts);
        rules = List.copyOf(rules);
        transients = List.copyOf(transients);
    }

    public boolean hasCosts() {
        return !loadCosts.isEmpty() || !placementCosts.isEmpty() || !arrangementCosts.isEmpty();
    }

    void addTo(Problem problem, Inventory inventory) {
        loadCosts.forEach(term -> problem.addLoadCost(loadCostOf(term, inventory)));
        placementCosts.forEach(term -> problem.addPlacementCost(placementCostOf(term, inventory)));
        arrangementCosts.forEach(term -> problem.addArrangementCost(new CheckedCost(term, inventory)));
        newRules(inventory).forEach(problem::addRule);
        if (hasCosts()) {
            problem.seekGains();
        }
    }

    /** New instances of the {@link #rules}, in their order, each with all allocations at their origins. */
    List<ArrangementRule> newRules(Inventory inventory) {
        return rules.stream()
                .<ArrangementRule>map(term -> new CheckedRule(term, inventory))
                .toList();
    }

    private static boolean isUsable(double cost) {
        return Math.abs(cost) <= COST_MAX;
    }

    private static String on(int node, Inventory inventory) {
        return node == Inventory.NO_NODE
                ? "no node"
                : "node " + inventory.node(node).id();
    }

    private static LoadCost loadCostOf(Term<LoadCost> term, Inventory inventory) {
        LoadCost own = term.create(inventory);
        return (node, load) -> {
            double cost;
            try {
                cost = own.of(node, load);
            } catch (RuntimeException e) {
                throw term.threw(e, "for " + on(node, inventory));
            }
            if (!isUsable(cost)) {
                throw term.returned(cost, "for " + on(node, inventory));
            }
            return term.weight * cost;
        };
    }

    private static PlacementCost placementCostOf(Term<PlacementCost> term, Inventory inventory) {
        PlacementCost own = term.create(inventory);
        return (allocation, node) -> {
            double cost;
            try {
                cost = own.of(allocation, node);
            } catch (RuntimeException e) {
                throw term.threw(e, "for " + inventory.slot(allocation).name() + " on " + on(node, inventory));
            }
            if (!isUsable(cost)) {
                throw term.returned(cost, "for " + inventory.slot(allocation).name() + " on " + on(node, inventory));
            }
            return term.weight * cost;
        };
    }

    /** Remembers the latest move, for messages. */
    private abstract static class Checked<T extends MoveListener> implements MoveListener {
        final Term<T> term;
        final T own;
        private final Inventory inventory;
        private int latest = -1;
        private int latestNode;

        Checked(Term<T> term, Inventory inventory) {
            this.term = term;
            this.inventory = inventory;
            own = term.create(inventory);
        }

        @Override
        public final void move(int allocation, int from, int to) {
            latest = allocation;
            latestNode = to;
            try {
                own.move(allocation, from, to);
            } catch (RuntimeException e) {
                throw term.threw(e, where());
            }
        }

        final String where() {
            return latest < 0
                    ? "before any move"
                    : "at the move of " + inventory.slot(latest).name() + " to " + on(latestNode, inventory);
        }
    }

    private static final class CheckedCost extends Checked<ArrangementCost> implements ArrangementCost {
        /** A running sum that should be 0 may end a little below it. */
        private static final double ROUNDING = 1e-9;

        private double largest = 1;

        CheckedCost(Term<ArrangementCost> term, Inventory inventory) {
            super(term, inventory);
        }

        @Override
        public double cost() {
            double cost;
            try {
                cost = own.cost();
            } catch (RuntimeException e) {
                throw term.threw(e, where());
            }
            if (!isUsable(cost)) {
                throw term.returned(cost, where());
            } else if (cost < -ROUNDING * largest) {
                throw term.failure("returned " + cost + " " + where() + "; return 0 or more", null);
            }
            largest = cost > largest ? cost : largest;
            return term.weight * cost;
        }
    }

    private static final class CheckedRule extends Checked<ArrangementRule> implements ArrangementRule {
        CheckedRule(Term<ArrangementRule> term, Inventory inventory) {
            super(term, inventory);
        }

        @Override
        public int violationCount() {
            int count;
            try {
                count = own.violationCount();
            } catch (RuntimeException e) {
                throw term.threw(e, where());
            }
            if (count < 0) {
                throw term.failure("counted " + count + " violations " + where() + "; return 0 or more", null);
            }
            return count;
        }
    }
}
