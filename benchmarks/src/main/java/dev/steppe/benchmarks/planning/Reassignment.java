package dev.steppe.benchmarks.planning;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.Reader;
import java.io.StreamTokenizer;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * An instance of machine reassignment, the problem of the ROADEF/EURO challenge 2012, and a checker that shares no code
 * with a solver.
 *
 * @param origins by process, its machine at the start
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Reassignment(
        List<Resource> resources,
        List<Machine> machines,
        List<Service> services,
        List<Workload> processes,
        List<Balance> balances,
        MoveWeights weights,
        int[] origins) {
    /** {@code isTransient}: a moved process needs it on both machines. */
    record Resource(boolean isTransient, long weight) {}

    /** Use above {@code safe} has a cost. {@code moveCosts}: by the machine to which a process goes. */
    record Machine(int neighbourhood, int location, long[] capacity, long[] safe, short[] moveCosts) {}

    /** Each process needs one of each service of {@code dependencies} in its neighbourhood. */
    record Service(int locationsMin, int[] dependencies) {}

    /** A process. */
    record Workload(int service, long[] needs, long moveCost) {}

    /** For each free unit of {@code first}, a machine should have {@code target} free of {@code second}. */
    record Balance(int first, int second, long target, long weight) {}

    record MoveWeights(long process, long service, long machine) {}

    static Reassignment read(Path model, Path assignment) throws IOException, OperatingFault {
        try (Reader first = Files.newBufferedReader(model, StandardCharsets.UTF_8);
                Reader second = Files.newBufferedReader(assignment, StandardCharsets.UTF_8)) {
            return read(new Numbers(first), new Numbers(second));
        } catch (IllegalArgumentException | UncheckedIOException malformed) {
            throw new OperatingFault(model + " or its assignment is malformed: " + malformed.getMessage(), malformed);
        }
    }

    private static Reassignment read(Numbers in, Numbers assignment) {
        List<Resource> resources = in.list(in.next(), () -> new Resource(in.next() == 1, in.nextLong()));
        int count = resources.size();
        int machineCount = in.next();
        List<Machine> machines = in.list(
                machineCount,
                () -> new Machine(in.next(), in.next(), in.longs(count), in.longs(count), in.shorts(machineCount)));
        List<Service> services = in.list(in.next(), () -> new Service(in.next(), in.ints(in.next())));
        List<Workload> processes = in.list(in.next(), () -> new Workload(in.next(), in.longs(count), in.nextLong()));
        List<Balance> balances = in.list(in.next(), () -> new Balance(in.next(), in.next(), in.next(), in.next()));
        MoveWeights weights = new MoveWeights(in.next(), in.next(), in.next());
        return new Reassignment(
                resources, machines, services, processes, balances, weights, assignment.ints(processes.size()));
    }

    private static final class Numbers {
        private final StreamTokenizer tokens;

        Numbers(Reader reader) {
            tokens = new StreamTokenizer(reader);
        }

        long nextLong() {
            try {
                if (tokens.nextToken() != StreamTokenizer.TT_NUMBER || tokens.nval < 0) {
                    throw new IllegalArgumentException("a number is missing or negative in line " + tokens.lineno());
                }
                return (long) tokens.nval;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        int next() {
            return atMost(Integer.MAX_VALUE);
        }

        private int atMost(int most) {
            long number = nextLong();
            if (number > most) {
                throw new IllegalArgumentException(number + " in line " + tokens.lineno() + " exceeds " + most);
            }
            return (int) number;
        }

        long[] longs(int count) {
            return LongStream.generate(this::nextLong).limit(count).toArray();
        }

        int[] ints(int count) {
            return IntStream.generate(this::next).limit(count).toArray();
        }

        short[] shorts(int count) {
            short[] all = new short[count];
            for (int i = 0; i < count; i++) {
                all[i] = (short) atMost(Short.MAX_VALUE);
            }
            return all;
        }

        <T> List<T> list(int count, Supplier<T> element) {
            List<T> all = new ArrayList<>();
            while (all.size() < count) {
                all.add(element.get());
            }
            return all;
        }
    }

    /** The cost of these machines of the processes; throws IllegalStateException if they break a rule. */
    long checkedCost(int[] solution) {
        checkServices(solution);
        long[][] used = new long[machines.size()][resources.size()];
        long[][] left = new long[machines.size()][resources.size()];
        long[] movedOfService = new long[services.size()];
        long cost = 0;
        for (int p = 0; p < solution.length; p++) {
            Workload process = processes.get(p);
            boolean isMoved = solution[p] != origins[p];
            for (int r = 0; r < resources.size(); r++) {
                used[solution[p]][r] += process.needs[r];
                left[origins[p]][r] += isMoved && resources.get(r).isTransient ? process.needs[r] : 0;
            }
            movedOfService[process.service] += isMoved ? 1 : 0;
            cost += isMoved ? weights.process * process.moveCost : 0;
            cost += weights.machine * machines.get(origins[p]).moveCosts[solution[p]];
        }
        for (int m = 0; m < used.length; m++) {
            Machine machine = machines.get(m);
            for (int r = 0; r < resources.size(); r++) {
                require(used[m][r] + left[m][r] <= machine.capacity[r], "machine " + m + " lacks resource " + r);
            }
            cost += costOfUse(machine.capacity, machine.safe, used[m]);
        }
        return cost + weights.service * LongStream.of(movedOfService).max().orElse(0);
    }

    private long costOfUse(long[] capacity, long[] safe, long[] used) {
        long cost = 0;
        for (int r = 0; r < used.length; r++) {
            cost += resources.get(r).weight * Math.max(0, used[r] - safe[r]);
        }
        for (Balance balance : balances) {
            long first = capacity[balance.first] - used[balance.first];
            long second = capacity[balance.second] - used[balance.second];
            cost += balance.weight * Math.max(0, balance.target * first - second);
        }
        return cost;
    }

    /** The cost if all machines were one, which no solution beats. */
    long lowerBound() {
        long[] capacity = new long[resources.size()];
        long[] safe = new long[capacity.length];
        long[] used = new long[capacity.length];
        for (int r = 0; r < capacity.length; r++) {
            for (Machine machine : machines) {
                capacity[r] += machine.capacity[r];
                safe[r] += machine.safe[r];
            }
            for (Workload process : processes) {
                used[r] += process.needs[r];
            }
        }
        return costOfUse(capacity, safe, used);
    }

    private void checkServices(int[] solution) {
        Set<List<Integer>> onMachines = new HashSet<>();
        Set<List<Integer>> inLocations = new HashSet<>();
        Set<List<Integer>> inNeighbourhoods = new HashSet<>();
        int[] locationCounts = new int[services.size()];
        for (int p = 0; p < solution.length; p++) {
            int service = processes.get(p).service;
            Machine machine = machines.get(solution[p]);
            require(onMachines.add(List.of(service, solution[p])), "service " + service + " is twice on a machine");
            locationCounts[service] += inLocations.add(List.of(service, machine.location)) ? 1 : 0;
            inNeighbourhoods.add(List.of(service, machine.neighbourhood));
        }
        for (int s = 0; s < locationCounts.length; s++) {
            require(locationCounts[s] >= services.get(s).locationsMin, "service " + s + " has too few locations");
        }
        for (List<Integer> present : inNeighbourhoods) {
            for (int needed : services.get(present.get(0)).dependencies) {
                require(inNeighbourhoods.contains(List.of(needed, present.get(1))), present + " lacks a dependency");
            }
        }
    }

    private static void require(boolean holds, String violation) {
        if (!holds) {
            throw new IllegalStateException(violation);
        }
    }
}
