package dev.steppe.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.capacity.DeviceAssigner.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class DeviceAssignerTest {
    private static final int SEEDS = 20_000;

    private final DeviceAssigner matching = new DeviceAssigner();

    /** {@code weights} by group; {@code ids} are the numbers of acceptable instances, empty = all. */
    private record Demand(int deviceCount, int thousandths, List<Integer> weights, List<Integer> ids)
            implements Request {
        static Demand whole(int count, Integer... weights) {
            return new Demand(count, DeviceAssigner.WHOLE, List.of(weights), List.of());
        }

        @Override
        public int weight(int group) {
            return weights.get(group);
        }

        @Override
        public boolean allows(int group, int instance) {
            return ids.isEmpty() || ids.contains(instance);
        }

        @Override
        public boolean isAboutInstances() {
            return !ids.isEmpty();
        }
    }

    private static final int NO = DeviceAssigner.NO_MATCH;

    @Test
    void meetsARequestWithDevicesOfTwoModelsIfThatMayBe() {
        int[][] free = {{1_000}, {1_000}};
        assertTrue(matching.match(free, List.of(Demand.whole(2, 0, 0)), true));
        assertEquals(List.of("0/0", "1/0"), given(0, 2));
        assertFalse(matching.match(free, List.of(Demand.whole(2, 0, 0)), false));
        assertFalse(matching.match(free, List.of(Demand.whole(2, 0, NO)), true));
    }

    @Test
    void leavesWhatOnlyAnotherRequestCanUse() {
        int[][] free = {{1_000, 1_000}, {1_000, 1_000}};
        Demand any = Demand.whole(2, 0, 0);
        Demand first = Demand.whole(2, 0, NO);
        assertTrue(matching.match(free, List.of(any, first), false));
        assertEquals(List.of("1/0", "1/1"), given(0, 2));
        assertEquals(List.of("0/0", "0/1"), given(1, 2));
        assertTrue(matching.match(free, List.of(first, any), false));
        assertEquals(List.of("0/0", "0/1"), given(0, 2));
    }

    @Test
    void prefersOneModelToALikedOne() {
        int[][] free = {{1_000}, {1_000, 1_000}};
        assertTrue(matching.match(free, List.of(Demand.whole(2, 50, 0)), true));
        assertEquals(List.of("1/0", "1/1"), given(0, 2));
        assertEquals(0, matching.weight());
        assertTrue(matching.match(free, List.of(Demand.whole(3, 50, -20)), true));
        assertEquals(-20, matching.weight(), "liked as the least liked of them");
    }

    @Test
    void givesUpAtTheSearchLimit() {
        int[][] free = new int[8][50];
        List<Demand> requests = new ArrayList<>();
        for (int[] group : free) {
            Arrays.fill(group, 1_000);
        }
        for (int i = 0; i < 400; i++) {
            requests.add(new Demand(1, 501 + i, List.of(0, 1, 2, 3, 4, 5, 6, 7), List.of()));
        }
        assertTrue(matching.match(free, requests, true));
        for (int i = 0; i < 20; i++) {
            requests.add(requests.get(i));
        }
        assertFalse(matching.match(free, requests, true), "more than there are devices");
    }

    @Test
    void findsAnAssignmentWheneverOneExists() {
        int foundCount = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            int[][] free = new int[1 + random.nextInt(3)][];
            for (int i = 0; i < free.length; i++) {
                free[i] = random.ints(1 + random.nextInt(3), 1, 8)
                        .map(share -> Math.min(1_000, share * 300))
                        .toArray();
            }
            List<Demand> requests = new ArrayList<>();
            for (int i = random.nextInt(3); i >= 0; i--) {
                requests.add(request(random, free.length));
            }
            boolean mayMix = random.nextBoolean();
            int[][] before = Arrays.stream(free).map(int[]::clone).toArray(int[][]::new);
            boolean isFound = matching.match(free, requests, mayMix);
            assertTrue(Arrays.deepEquals(before, free), "it is only asked");
            assertEquals(isThereAWay(before, requests, 0, 0, 0, mayMix, -1), isFound, "seed " + seed);
            if (isFound) {
                foundCount++;
                checkGiven(before, requests, mayMix, "seed " + seed);
                int weight = matching.weight();
                Collections.shuffle(requests, random);
                assertTrue(matching.match(free, requests, mayMix), "seed " + seed + ": hangs on the order");
                assertEquals(weight, matching.weight(), "seed " + seed + ": hangs on the order");
            }
        }
        assertTrue(foundCount > SEEDS / 5 && foundCount < SEEDS * 3 / 4, foundCount + " found");
    }

    private static Demand request(Random random, int groupCount) {
        List<Integer> weights = new ArrayList<>();
        for (int i = 0; i < groupCount; i++) {
            weights.add(random.nextInt(3) == 0 ? NO : random.nextInt(3) * 10 - 10);
        }
        boolean isShare = random.nextInt(3) == 0;
        List<Integer> ids = random.nextInt(5) == 0 ? List.of(random.nextInt(3), random.nextInt(3)) : List.of();
        return new Demand(
                isShare ? 1 : 1 + random.nextInt(3), isShare ? 200 + random.nextInt(5) * 100 : 1_000, weights, ids);
    }

    private List<String> given(int request, int count) {
        List<String> given = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            given.add(matching.group(request, i) + "/" + matching.instance(request, i));
        }
        return given;
    }

    private void checkGiven(int[][] free, List<Demand> requests, boolean mayMix, String name) {
        for (int i = 0; i < requests.size(); i++) {
            Demand request = requests.get(i);
            List<String> given = given(i, request.deviceCount());
            assertEquals(given.size(), given.stream().distinct().count(), name + ": one twice");
            for (int k = 0; k < given.size(); k++) {
                int group = matching.group(i, k);
                int instance = matching.instance(i, k);
                assertTrue(request.weight(group) != NO && request.allows(group, instance), name + ": not asked for");
                assertTrue(mayMix || group == matching.group(i, 0), name + ": of several models");
                free[group][instance] -= request.thousandths();
                assertTrue(free[group][instance] >= 0, name + ": more than is free");
            }
        }
    }

    /** Brute force: tries every device for every request. */
    private static boolean isThereAWay(
            int[][] free, List<Demand> requests, int next, int given, int from, boolean mayMix, int model) {
        if (next == requests.size()) {
            return true;
        }
        Demand request = requests.get(next);
        if (given == request.deviceCount()) {
            return isThereAWay(free, requests, next + 1, 0, 0, mayMix, -1);
        }
        for (int position = from; position < 9; position++) {
            int group = position / 3;
            int instance = position % 3;
            boolean isOption = group < free.length
                    && instance < free[group].length
                    && free[group][instance] >= request.thousandths()
                    && request.weight(group) != NO
                    && request.allows(group, instance)
                    && (mayMix || model < 0 || model == group);
            if (isOption) {
                free[group][instance] -= request.thousandths();
                boolean isMet = isThereAWay(free, requests, next, given + 1, position + 1, mayMix, group);
                free[group][instance] += request.thousandths();
                if (isMet) {
                    return true;
                }
            }
        }
        return false;
    }
}
