package dev.steppe.benchmarks.planning;

import dev.steppe.benchmarks.planning.Reassignment.Balance;
import dev.steppe.benchmarks.planning.Reassignment.Machine;
import dev.steppe.benchmarks.planning.Reassignment.MoveWeights;
import dev.steppe.benchmarks.planning.Reassignment.Resource;
import dev.steppe.benchmarks.planning.Reassignment.Service;
import dev.steppe.benchmarks.planning.Reassignment.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Makes large instances that resemble those of the challenge: needs over three orders of magnitude, machines that are
 * about 85 % full, one transient resource, and services with locations and dependencies. Used once.
 */
final class ReassignmentGenerator {
    private static final int RESOURCE_COUNT = 6;
    private static final int NEIGHBOURHOOD_COUNT = 5;
    private static final int LOCATION_COUNT = 50;
    private static final int REPLICAS_MAX = 20;

    private final SplittableRandom random;
    private final int machineCount;
    private final List<Workload> processes = new ArrayList<>();
    private final List<Service> services = new ArrayList<>();
    /** By service. */
    private final List<BitSet> neighbourhoods = new ArrayList<>();

    private final int[] origins;

    private ReassignmentGenerator(int processCount, int machineCount, long seed) {
        this.machineCount = machineCount;
        random = new SplittableRandom(seed);
        origins = new int[processCount];
    }

    static Reassignment generate(int processCount, int machineCount, long seed) {
        ReassignmentGenerator generator = new ReassignmentGenerator(processCount, machineCount, seed);
        while (generator.processes.size() < processCount) {
            generator.addService();
        }
        return new Reassignment(
                IntStream.range(0, RESOURCE_COUNT)
                        .mapToObj(number -> new Resource(number == 2, 10))
                        .toList(),
                generator.machines(),
                generator.services,
                generator.processes,
                List.of(new Balance(0, 1, 1, 10)),
                new MoveWeights(1, 10, 100),
                generator.origins);
    }

    private void addService() {
        int count =
                Math.min(1 + random.nextInt(Math.min(REPLICAS_MAX, machineCount)), origins.length - processes.size());
        BitSet locations = new BitSet();
        BitSet present = new BitSet();
        for (int machine : random.ints(0, machineCount).distinct().limit(count).toArray()) {
            double size = Math.pow(1_000, random.nextDouble());
            origins[processes.size()] = machine;
            long[] needs = random.doubles(RESOURCE_COUNT, 300, 900)
                    .mapToLong(factor -> (long) (size * factor))
                    .toArray();
            processes.add(new Workload(services.size(), needs, 1));
            locations.set(machine % LOCATION_COUNT);
            present.set(machine % NEIGHBOURHOOD_COUNT);
        }
        int[] dependencies = services.isEmpty()
                ? new int[0]
                : random.ints(4, 0, services.size())
                        .distinct()
                        .filter(other -> present.stream().allMatch(neighbourhoods.get(other)::get))
                        .toArray();
        services.add(new Service(random.nextInt(locations.cardinality() + 1), dependencies));
        neighbourhoods.add(present);
    }

    private List<Machine> machines() {
        long[][] used = new long[machineCount][RESOURCE_COUNT];
        for (int p = 0; p < origins.length; p++) {
            for (int r = 0; r < RESOURCE_COUNT; r++) {
                used[origins[p]][r] += processes.get(p).needs()[r];
            }
        }
        List<Machine> machines = new ArrayList<>();
        for (int m = 0; m < machineCount; m++) {
            double spare = random.nextDouble(0.4);
            long[] capacity = Arrays.stream(used[m])
                    .map(amount -> (long) ((double) amount * (1 + spare * random.nextDouble(0.5, 1.5))) + 1_000)
                    .toArray();
            long[] safe = Arrays.stream(capacity)
                    .map(amount -> (long) ((double) amount * random.nextDouble(0.78, 0.92)))
                    .toArray();
            short[] moveCosts = new short[machineCount];
            for (int to = 0; to < machineCount; to++) {
                moveCosts[to] = (short) (to == m ? 0 : to % NEIGHBOURHOOD_COUNT == m % NEIGHBOURHOOD_COUNT ? 1 : 2);
            }
            machines.add(new Machine(m % NEIGHBOURHOOD_COUNT, m % LOCATION_COUNT, capacity, safe, moveCosts));
        }
        return machines;
    }
}
