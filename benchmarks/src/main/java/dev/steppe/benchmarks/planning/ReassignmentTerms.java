package dev.steppe.benchmarks.planning;

import dev.steppe.benchmarks.planning.Reassignment.Balance;
import dev.steppe.benchmarks.planning.Reassignment.Machine;
import dev.steppe.benchmarks.planning.Reassignment.Resource;
import dev.steppe.search.spi.ArrangementCost;
import dev.steppe.search.spi.ArrangementRule;
import dev.steppe.search.spi.LoadCost;
import dev.steppe.search.spi.PlacementCost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** The costs and rules of a {@link Reassignment} in incremental form, which both solvers use. */
final class ReassignmentTerms {
    private final Reassignment instance;
    /** Each by the number that the solver gives to a process. */
    private final int[] services;

    private final int[] origins;
    private final long[] moveCosts;

    /** {@code processes}: by the solver's number, that of the instance. */
    ReassignmentTerms(Reassignment instance, int[] processes) {
        this.instance = instance;
        services = Arrays.stream(processes)
                .map(process -> instance.processes().get(process).service())
                .toArray();
        origins = Arrays.stream(processes)
                .map(process -> instance.origins()[process])
                .toArray();
        moveCosts = Arrays.stream(processes)
                .mapToLong(process -> instance.processes().get(process).moveCost())
                .toArray();
    }

    /** Use above the safe capacity, and imbalance. {@code positions}: by resource, its place in a load. */
    LoadCost load(int[] positions) {
        long[] weights =
                instance.resources().stream().mapToLong(Resource::weight).toArray();
        long[][] safe = instance.machines().stream().map(Machine::safe).toArray(long[][]::new);
        long[][] capacities =
                instance.machines().stream().map(Machine::capacity).toArray(long[][]::new);
        Balance[] balances = instance.balances().toArray(Balance[]::new);
        return (machine, load) -> {
            long cost = 0;
            long[] limits = safe[machine];
            for (int r = 0; r < positions.length; r++) {
                long excess = load[positions[r]] - limits[r];
                cost += weights[r] * (excess & ~(excess >> 63)); // max(0, excess) without a branch to mispredict
            }
            for (Balance balance : balances) {
                long first = capacities[machine][balance.first()] - load[positions[balance.first()]];
                long second = capacities[machine][balance.second()] - load[positions[balance.second()]];
                cost += balance.weight() * Math.max(0, balance.target() * first - second);
            }
            return (double) cost;
        };
    }

    /** The costs of a moved process, and of the way between its machines. */
    PlacementCost moves() {
        short[][] ways = instance.machines().stream().map(Machine::moveCosts).toArray(short[][]::new);
        long ofProcess = instance.weights().process();
        long ofMachine = instance.weights().machine();
        return (process, machine) -> (double) (ofMachine * ways[origins[process]][machine]
                + (machine == origins[process] ? 0 : ofProcess * moveCosts[process]));
    }

    /** The most moved processes of one service. */
    final class MostMoved implements ArrangementCost {
        private final int[] movedCounts = new int[instance.services().size()];
        /** By a number of moved processes, how many services have at least so many. */
        private final int[] serviceCounts = new int[services.length + 2];

        private int most;

        @Override
        public void move(int process, int from, int to) {
            if (from == origins[process]) {
                int count = ++movedCounts[services[process]];
                serviceCounts[count]++;
                most = Math.max(most, count);
            } else if (to == origins[process] && --serviceCounts[movedCounts[services[process]]--] == 0) {
                most--;
            }
        }

        @Override
        public double cost() {
            return most;
        }
    }

    /** A rule about the areas in which each service has processes. */
    abstract class Presence implements ArrangementRule {
        /** By service and area; empty for a service that the rule does not concern. */
        final int[][] counts = new int[instance.services().size()][0];

        int violationCount;
        private final int[] areas;

        Presence(ToIntFunction<Machine> area) {
            areas = instance.machines().stream().mapToInt(area).toArray();
        }

        /** Adds the processes at their origins. */
        final void begin(IntStream concerned) {
            int areaCount = Arrays.stream(areas).max().orElse(0) + 1;
            concerned.forEach(service -> counts[service] = new int[areaCount]);
            for (int process = 0; process < services.length; process++) {
                move(process, -1, origins[process]);
            }
        }

        @Override
        public final void move(int process, int from, int to) {
            int service = services[process];
            int[] own = counts[service];
            if (own.length > 0 && to >= 0 && own[areas[to]]++ == 0) {
                change(service, areas[to], 1);
            }
            if (own.length > 0 && from >= 0 && --own[areas[from]] == 0) {
                change(service, areas[from], -1);
            }
        }

        /** The service has entered (1) or left (-1) the area. */
        abstract void change(int service, int area, int sign);

        @Override
        public final int violationCount() {
            return violationCount;
        }
    }

    /** Each service has its least number of locations. */
    final class Locations extends Presence {
        private final int[] lacking = instance.services().stream()
                .mapToInt(service -> service.locationsMin() > 1 ? service.locationsMin() : 0)
                .toArray();

        Locations() {
            super(Machine::location);
            violationCount = Arrays.stream(lacking).sum();
            begin(IntStream.range(0, lacking.length).filter(service -> lacking[service] > 0));
        }

        @Override
        void change(int service, int area, int sign) {
            violationCount += Math.max(0, lacking[service] - sign) - Math.max(0, lacking[service]);
            lacking[service] -= sign;
        }
    }

    /** Where a service is, those that it depends on are too. */
    final class Dependencies extends Presence {
        private final int[][] needed = instance.services().stream()
                .map(Reassignment.Service::dependencies)
                .toArray(int[][]::new);
        private final int[][] dependents;

        Dependencies() {
            super(Machine::neighbourhood);
            List<List<Integer>> lists = new ArrayList<>();
            Arrays.stream(needed).forEach(_ -> lists.add(new ArrayList<>()));
            for (int service = 0; service < needed.length; service++) {
                for (int other : needed[service]) {
                    lists.get(other).add(service);
                }
            }
            dependents = lists.stream()
                    .map(list -> list.stream().mapToInt(service -> service).toArray())
                    .toArray(int[][]::new);
            begin(IntStream.range(0, needed.length)
                    .filter(service -> needed[service].length + dependents[service].length > 0));
        }

        @Override
        void change(int service, int area, int sign) {
            for (int other : needed[service]) {
                violationCount += other != service && counts[other][area] == 0 ? sign : 0;
            }
            for (int other : dependents[service]) {
                violationCount -= other != service && counts[other][area] > 0 ? sign : 0;
            }
        }
    }
}
