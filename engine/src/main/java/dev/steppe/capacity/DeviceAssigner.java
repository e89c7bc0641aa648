package dev.steppe.capacity;

import java.util.Arrays;
import java.util.List;

/**
 * Assigns the devices of one node to all requests of one allocation
 * ({@code engine/docs/reference/feasibility.md#choice-of-devices}). Used by feasibility, search, preemption and apply,
 * so that they always agree on whether a node has enough devices.
 *
 * <p>If an assignment for all requests exists, one is found, whatever their order. A request for whole devices gets
 * devices of one model if possible, else of several if that is allowed. Of all assignments it takes the one with the
 * fewest models, then the highest weight, then the smallest remainder of shared devices, then the first devices. The
 * weight of a request served by several models is the lowest weight among them.
 *
 * <p>The search gives up after examining {@link #STEPS_MAX} devices, and then there is no assignment; a node with 16
 * devices of three models and an allocation with eight requests need some thousand. Apply uses it too, so changing the
 * limit changes the results of apply. Owned by one thread; allocates nothing after it has handled as many devices and
 * requests before.
 */
public final class DeviceAssigner {
    /** Thousandths of a whole device. */
    public static final int WHOLE = 1_000;

    /** The weight of devices that do not match a request. */
    public static final int NO_MATCH = Integer.MIN_VALUE;

    private static final int STEPS_MAX = 1 << 20;
    private static final int STEPS_FOR_BETTER_MAX = 1 << 14; // limit once a first assignment is found
    private static final int NONE = -1;

    private List<? extends Request> requests = List.of();
    private boolean mayMix;

    // Devices by position; devices of one group are adjacent.
    private int deviceCount;
    private int[] groupAt = {};
    private int[] instanceAt = {};
    private int[] left = {};
    private int[] equivalentOf = {}; // the first device of its group that is equivalent for every request

    private int[] weightFor = {}; // by request, then by position: NO_MATCH if the device must not be assigned

    // Requests in search order, those with the fewest candidates first.
    private int[] order = {};
    private int[] highestWeight = {}; // the highest weight of this request and all behind it

    // Requested devices in the order of the requests: the current state of the search.
    private int slotCount;
    private int[] placeOf = {};
    private int[] numberOf = {}; // number within its request
    private int[] tried = {}; // position of the current device
    private int[] lowestWeight = {}; // lowest weight among the devices of the request so far
    private boolean[] isTaken = {};
    private int modelCount;
    private int weight;
    private int rest;

    private int[] bestGroups = {}; // by slot
    private int[] bestInstances = {};
    private int[] firstSlotOf = {}; // by request
    private boolean isFound;
    private int bestModelCount;
    private int bestWeight;
    private int bestRest;
    private int stepCount;
    private int stepsMax;

    /**
     * The device request of one task, evaluated on the devices of one node. Answers must not change during a search.
     */
    public interface Request {
        /** Number of devices, 1 and up: whole ones, or one of which it needs a fraction. */
        int deviceCount();

        /** Required fraction of each device, 1 to {@link #WHOLE}. */
        int thousandths();

        /** Weight of the devices of a group of the node; {@link #NO_MATCH} if they do not match. */
        int weight(int group);

        /** Whether the request accepts only some instances of a group. */
        boolean isAboutInstances();

        /** Whether the request accepts this instance; called only if {@link #isAboutInstances}. */
        boolean allows(int group, int instance);
    }

    /**
     * Whether the node has devices for all requests, of which there must be at least one. If so, the methods below
     * return the assignment.
     *
     * @param free thousandths of each instance, by group; 0 where it is not healthy
     * @param mayMixModels whether devices of several groups may serve one request
     */
    public boolean match(int[][] free, List<? extends Request> newRequests, boolean mayMixModels) {
        requests = newRequests;
        mayMix = mayMixModels;
        if (newRequests.size() == 1 && matchByOneModel(free, newRequests.get(0))) {
            return true;
        }
        if (newRequests.size() == 1
                && (!mayMix || free.length == 1 || newRequests.get(0).deviceCount() == 1)) {
            return false;
        }
        readDevices(free);
        if ((long) deviceCount * newRequests.size() > STEPS_MAX) {
            return false;
        }
        readWeights();
        if (!arrangeRequests()) {
            return false;
        }
        isFound = false;
        stepCount = 0;
        stepsMax = STEPS_MAX;
        modelCount = 0;
        weight = 0;
        rest = 0;
        search();
        return isFound;
    }

    /** Sum of the weights of all requests under the assignment. */
    public int weight() {
        return bestWeight;
    }

    /** The group of device {@code number} (from 0) of a request; devices of one group are adjacent. */
    public int group(int request, int number) {
        return bestGroups[firstSlotOf[request] + number];
    }

    /** The position of that device in its group. */
    public int instance(int request, int number) {
        return bestInstances[firstSlotOf[request] + number];
    }

    /** Fast path for a single request that one model can serve, which is the common case: one pass over the devices. */
    private boolean matchByOneModel(int[][] free, Request request) {
        int best = NONE;
        for (int group = 0; group < free.length; group++) {
            int liking = request.weight(group);
            int leftOver = liking == NO_MATCH ? NONE : leftOver(free, group, request);
            if (leftOver != NONE
                    && (best == NONE || liking > bestWeight || (liking == bestWeight && leftOver < bestRest))) {
                best = group;
                bestWeight = liking;
                bestRest = leftOver;
            }
        }
        if (best == NONE) {
            return false;
        }
        int count = request.deviceCount();
        int amount = request.thousandths();
        growSlots(count);
        firstSlotOf = firstSlotOf.length == 0 ? new int[1] : firstSlotOf;
        firstSlotOf[0] = 0;
        for (int instance = 0, slot = 0; slot < count; instance++) {
            boolean isRight = amount == WHOLE || free[best][instance] == amount + bestRest;
            if (isRight && isFree(free, best, instance, request)) {
                bestGroups[slot] = best;
                bestInstances[slot] = instance;
                slot++;
            }
        }
        return true;
    }

    /** The smallest remainder of a shared device; {@link #NONE} if the group has too few devices. */
    private static int leftOver(int[][] free, int group, Request request) {
        int least = WHOLE;
        int count = 0;
        for (int instance = 0; instance < free[group].length; instance++) {
            if (isFree(free, group, instance, request)) {
                count++;
                least = Math.min(least, free[group][instance] - request.thousandths());
            }
        }
        return count < request.deviceCount() ? NONE : least;
    }

    private static boolean isFree(int[][] free, int group, int instance, Request request) {
        return free[group][instance] >= request.thousandths()
                && (!request.isAboutInstances() || request.allows(group, instance));
    }

    private void readDevices(int[][] free) {
        deviceCount = 0;
        for (int[] group : free) {
            deviceCount += group.length;
        }
        if (deviceCount > left.length) {
            groupAt = new int[deviceCount];
            instanceAt = new int[deviceCount];
            left = new int[deviceCount];
            equivalentOf = new int[deviceCount];
        }
        int position = 0;
        for (int group = 0; group < free.length; group++) {
            for (int instance = 0; instance < free[group].length; instance++) {
                groupAt[position] = group;
                instanceAt[position] = instance;
                left[position] = free[group][instance];
                position++;
            }
        }
    }

    /** Evaluates each request once for each group, and for single devices only if it distinguishes them. */
    private void readWeights() {
        int count = requests.size() * deviceCount;
        weightFor = count > weightFor.length ? new int[count] : weightFor;
        boolean isAboutInstances = false;
        for (int i = 0, at = 0; i < requests.size(); i++) {
            Request request = requests.get(i);
            isAboutInstances |= request.isAboutInstances();
            for (int position = 0; position < deviceCount; position++, at++) {
                boolean isKnown = instanceAt[position] > 0 && !request.isAboutInstances();
                weightFor[at] = isKnown ? weightFor[at - 1] : weightOf(request, position);
            }
        }
        for (int i = 0; i < deviceCount; i++) {
            equivalentOf[i] = i - instanceAt[i];
            while (isAboutInstances && !suitAlike(equivalentOf[i], i)) {
                equivalentOf[i]++;
            }
        }
    }

    private int weightOf(Request request, int position) {
        int group = groupAt[position];
        int weightOfGroup = request.weight(group);
        boolean isRuledOut =
                weightOfGroup != NO_MATCH && request.isAboutInstances() && !request.allows(group, instanceAt[position]);
        return isRuledOut ? NO_MATCH : weightOfGroup;
    }

    private boolean suitAlike(int position, int other) {
        for (int i = 0; i < requests.size(); i++) {
            if (weightFor[i * deviceCount + position] != weightFor[i * deviceCount + other]) {
                return false;
            }
        }
        return true;
    }

    /** Sorts the requests; false if one of them could not be served even alone. */
    private boolean arrangeRequests() {
        int count = requests.size();
        if (count > order.length) {
            order = new int[count];
            highestWeight = new int[count];
            firstSlotOf = new int[count];
        }
        int wholeCount = 0;
        slotCount = 0;
        for (int i = 0; i < count; i++) {
            Request request = requests.get(i);
            int spare = spareFor(i);
            wholeCount += request.thousandths() == WHOLE ? request.deviceCount() : 0;
            if (spare < 0 || wholeCount > deviceCount) {
                return false;
            }
            int place = i;
            while (place > 0 && spare < highestWeight[place - 1]) {
                order[place] = order[place - 1];
                highestWeight[place] = highestWeight[place - 1];
                place--;
            }
            order[place] = i;
            highestWeight[place] = spare; // holds the spare count until all requests are sorted
            slotCount += request.deviceCount();
        }
        makeSlots();
        for (int place = count - 1, after = 0; place >= 0; place--) {
            after += highestWeightFor(order[place]);
            highestWeight[place] = after;
        }
        return true;
    }

    private void growSlots(int count) {
        if (count > tried.length) {
            placeOf = new int[count];
            numberOf = new int[count];
            tried = new int[count];
            lowestWeight = new int[count];
            isTaken = new boolean[count];
            bestGroups = new int[count];
            bestInstances = new int[count];
        }
    }

    private void makeSlots() {
        growSlots(slotCount);
        Arrays.fill(isTaken, false);
        int slot = 0;
        for (int place = 0; place < requests.size(); place++) {
            firstSlotOf[order[place]] = slot;
            for (int number = 0; number < requests.get(order[place]).deviceCount(); number++) {
                placeOf[slot] = place;
                numberOf[slot] = number;
                slot++;
            }
        }
    }

    /** Number of candidate devices beyond those that the request needs. */
    private int spareFor(int request) {
        int count = -requests.get(request).deviceCount();
        for (int i = 0; i < deviceCount; i++) {
            count += couldBe(request, i) ? 1 : 0;
        }
        return count;
    }

    private int highestWeightFor(int request) {
        int most = NO_MATCH;
        for (int i = 0; i < deviceCount; i++) {
            most = couldBe(request, i) ? Math.max(most, weightFor[request * deviceCount + i]) : most;
        }
        return most;
    }

    private boolean couldBe(int request, int position) {
        return left[position] >= requests.get(request).thousandths()
                && weightFor[request * deviceCount + position] != NO_MATCH;
    }

    /** Backtracking search: fills slot after slot, and returns to the previous one when no device is left to try. */
    private void search() {
        int slot = 0;
        open(slot);
        while (slot >= 0 && stepCount < stepsMax) {
            giveBack(slot);
            if (!takeNext(slot)) {
                slot--;
            } else if (slot == slotCount - 1) {
                keep();
            } else {
                slot++;
                open(slot);
            }
        }
    }

    /** Devices of one request are assigned in ascending order of their positions. */
    private void open(int slot) {
        tried[slot] = numberOf[slot] == 0 ? NONE : tried[slot - 1];
    }

    private boolean takeNext(int slot) {
        int request = order[placeOf[slot]];
        boolean isFirst = numberOf[slot] == 0;
        int from = isFirst ? 0 : tried[slot - 1] + 1;
        for (int i = tried[slot] + 1; i < deviceCount; i++) {
            stepCount++;
            if (!isFirst && !mayMix && groupAt[i] != groupAt[tried[slot - 1]]) {
                return false;
            }
            if (couldBe(request, i) && !isLikeOneBefore(request, from, i)) {
                take(slot, i, request);
                if (couldBeBest(slot)) {
                    return true;
                }
                giveBack(slot);
            }
        }
        return false;
    }

    /** Whether an equivalent device was already tried for this slot. */
    private boolean isLikeOneBefore(int request, int from, int position) {
        for (int i = Math.max(from, position - instanceAt[position]); i < position; i++) {
            stepCount++;
            if (equivalentOf[i] == equivalentOf[position] && left[i] == left[position] && couldBe(request, i)) {
                return true;
            }
        }
        return false;
    }

    private void take(int slot, int position, int request) {
        int own = weightFor[request * deviceCount + position];
        tried[slot] = position;
        lowestWeight[slot] = numberOf[slot] == 0 ? own : Math.min(own, lowestWeight[slot - 1]);
        isTaken[slot] = true;
        change(slot, request, 1);
    }

    private void giveBack(int slot) {
        if (isTaken[slot]) {
            isTaken[slot] = false;
            change(slot, order[placeOf[slot]], -1);
        }
    }

    private void change(int slot, int request, int sign) {
        int amount = requests.get(request).thousandths();
        int position = tried[slot];
        boolean isFirst = numberOf[slot] == 0;
        modelCount += isFirst || groupAt[position] != groupAt[tried[slot - 1]] ? sign : 0;
        weight += sign * (isFirst ? lowestWeight[slot] : lowestWeight[slot] - lowestWeight[slot - 1]);
        int before = left[position];
        left[position] -= sign * amount;
        rest += amount == WHOLE ? 0 : sign * Math.min(before, left[position]);
    }

    private boolean couldBeBest(int slot) {
        int place = placeOf[slot];
        int behind = requests.size() - 1 - place;
        return !isFound || isBetter(modelCount + behind, weight + (behind == 0 ? 0 : highestWeight[place + 1]), rest);
    }

    private boolean isBetter(int models, int liking, int leftOver) {
        if (models != bestModelCount) {
            return models < bestModelCount;
        }
        return liking == bestWeight ? leftOver < bestRest : liking > bestWeight;
    }

    private void keep() {
        if (!isFound || isBetter(modelCount, weight, rest)) {
            stepsMax = isFound ? stepsMax : Math.min(STEPS_MAX, stepCount + STEPS_FOR_BETTER_MAX);
            isFound = true;
            bestModelCount = modelCount;
            bestWeight = weight;
            bestRest = rest;
            for (int slot = 0; slot < slotCount; slot++) {
                bestGroups[slot] = groupAt[tried[slot]];
                bestInstances[slot] = instanceAt[tried[slot]];
            }
        }
    }
}
