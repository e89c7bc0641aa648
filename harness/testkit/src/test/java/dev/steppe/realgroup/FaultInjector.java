package dev.steppe.realgroup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.fault.FaultProxy;
import dev.steppe.fault.FaultProxy.End;
import dev.steppe.fault.FaultProxy.Impairment;
import dev.steppe.fault.FaultProxy.Impairments;
import dev.steppe.fault.PartitionShape;
import dev.steppe.fault.PartitionShape.Step;
import dev.steppe.fault.SeededRandom;
import dev.steppe.realgroup.Group.Status;
import dev.steppe.realgroup.MemberProcess.Response;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Injects one fault after another into the group, and waits after each until clients have received a number of
 * responses. Every round has each fault once, with order and severity from the seed. Owned by the campaign's thread.
 */
final class FaultInjector {
    private final Group group;
    private final History history;
    private final SeededRandom random;
    private final int callsAfterCount;
    private final List<PartitionShape> shapes;
    private int partitionCount;
    /** The network during the current strike. */
    private Impairment network = Impairment.NONE;

    /** The kinds of faults. */
    enum Strike {
        /** SIGKILL and a restart in the same directory, perhaps with another SIGKILL during recovery. */
        KILL,
        /** SIGKILL for all members at once. */
        KILL_ALL,
        /** SIGSTOP and SIGCONT. */
        PAUSE,
        /** Partitions in each shape in turn. */
        PARTITION,
        /** Delays and throttles the traffic between two members. */
        DELAY,
        /** Breaks connections. */
        CUT,
        /** Flips bits below TLS. */
        CORRUPT,
        /** Asks the leader to transfer its leadership. */
        TRANSFER,
        /** Turns a voter into a learner and back. */
        DEMOTE,
        /** Removes a voter, deletes its data, and adds it again. */
        REPLACE,
        /** Deletes a voter's data, restarts it as if nothing had happened, and only then replaces it. */
        WIPE,
        /** SIGKILL during a partition. */
        KILL_IN_PARTITION,
        /** SIGSTOP for the leader until the others have elected another. */
        PAUSE_LEADER
    }

    /**
     * Has injected nothing yet.
     *
     * @param callsAfterCount client calls after each fault before the next one
     */
    FaultInjector(Group group, History history, SeededRandom random, int callsAfterCount) {
        this.group = group;
        this.history = history;
        this.random = random;
        this.callsAfterCount = callsAfterCount;
        shapes = shapes(group.memberCount());
        partitionCount = random.below(shapes.size());
    }

    /** The shapes of partitions; a ring of three cuts nothing. */
    static List<PartitionShape> shapes(int memberCount) {
        return Stream.of(PartitionShape.values())
                .filter(shape -> shape != PartitionShape.RING || memberCount > 3)
                .toList();
    }

    /** Injects each fault once. */
    void round() throws IOException, InterruptedException {
        List<Strike> left = new ArrayList<>(List.of(Strike.values()));
        while (!left.isEmpty()) {
            Strike strike = left.remove(random.below(left.size()));
            if (random.hits(300)) {
                network = new Impairment(millis(0, 15), 0, random.between(30_000, 300_000), -1, End.CLOSE);
                group.proxies().forEach(proxy -> proxy.impose(new Impairments(network, network)));
                group.tally().met("struck over a bad network");
            }
            carryOut(strike);
            network = Impairment.NONE;
            group.proxies().forEach(FaultProxy::heal);
            group.tally().met(strike.name());
            awaitResponses(strike);
        }
    }

    private void carryOut(Strike strike) throws IOException, InterruptedException {
        switch (strike) {
            case KILL -> kill(victims());
            case KILL_ALL -> killAll();
            case PAUSE -> pause(victims());
            case PARTITION -> partition();
            case DELAY -> impose(new Impairment(millis(1, 60), 64 << 10, 0, -1, End.CLOSE), 800);
            case CUT -> cut();
            case CORRUPT -> corrupt();
            case TRANSFER -> transfer();
            case DEMOTE -> demote(anyone());
            case REPLACE -> replace(anyone());
            case WIPE -> wipe(anyone());
            case KILL_IN_PARTITION -> killInPartition();
            case PAUSE_LEADER -> pauseLeader();
        }
    }

    private int anyone() {
        return 1 + random.below(group.memberCount());
    }

    /** The leader every other time. */
    private int victim() throws InterruptedException {
        Status leader = group.leader();
        return leader == null || random.hits(500) ? anyone() : leader.memberId();
    }

    /** As many members as may fail at once, starting with {@link #victim}. */
    private List<Integer> victims() throws InterruptedException {
        return besides(victim(), group.memberCount() / 2 - 1);
    }

    /** One member and {@code otherCount} others. */
    private List<Integer> besides(int first, int otherCount) {
        List<Integer> left = new ArrayList<>(group.ids());
        left.remove(Integer.valueOf(first));
        List<Integer> chosen = new ArrayList<>(List.of(first));
        for (int i = 0; i < otherCount; i++) {
            chosen.add(left.remove(random.below(left.size())));
        }
        return chosen;
    }

    private long millis(long low, long high) {
        return TimeUnit.MILLISECONDS.toNanos(random.between(low, high));
    }

    /** The duration of a fault; nothing waits for this time. */
    private static void last(long lengthNs) {
        long untilNs = System.nanoTime() + lengthNs;
        for (long nowNs = System.nanoTime(); nowNs < untilNs; nowNs = System.nanoTime()) {
            LockSupport.parkNanos(untilNs - nowNs);
        }
    }

    private void kill(List<Integer> ids) throws IOException, InterruptedException {
        for (int id : ids) {
            group.kill(id);
        }
        group.tally().met("killed at once: " + ids.size());
        last(millis(0, 500));
        while (random.hits(300)) {
            int id = ids.get(random.below(ids.size()));
            group.startForShort(id);
            last(millis(50, 900));
            group.kill(id);
            group.tally().met("killed on the way up");
        }
        group.start(ids);
    }

    private void killAll() throws IOException, InterruptedException {
        for (int id : group.ids()) {
            group.kill(id);
        }
        group.start(group.ids());
    }

    private void pause(List<Integer> ids) throws IOException, InterruptedException {
        for (int id : ids) {
            group.pause(id);
        }
        group.tally().met("stopped at once: " + ids.size());
        last(millis(50, 1_200));
        for (int id : ids) {
            group.resume(id);
        }
    }

    /** Pauses the leader and as many others as may fail with it. */
    private void pauseLeader() throws IOException, InterruptedException {
        Status leader = group.leader();
        if (leader == null) {
            return;
        }
        List<Integer> paused = besides(leader.memberId(), group.memberCount() / 2 - 1);
        for (int id : paused) {
            group.pause(id);
        }
        await("another leader while members " + paused + " stand still", () -> {
            Status other = group.leader();
            return other != null && other.term() > leader.term();
        });
        last(millis(0, 200));
        for (int id : paused) {
            group.resume(id);
        }
        group.tally().met("leader replaced while it stood still");
    }

    private void partition() throws InterruptedException {
        PartitionShape shape = shapes.get(partitionCount++ % shapes.size());
        perform(shape, anyone(), millis(600, 1_500));
        group.tally().met(shape.name());
        group.proxies().forEach(FaultProxy::heal);
        List<Integer> isolated = victims();
        isolated.forEach(this::isolate);
        group.tally().met("isolated at once: " + isolated.size());
        last(millis(600, 1_500));
    }

    /** Cuts both directions between the member and all others. */
    private void isolate(int id) {
        Impairment hole = Impairment.endAfter(0, End.BLACK_HOLE);
        for (int other : group.ids()) {
            if (other != id) {
                group.proxy(other, id).impose(new Impairments(hole, hole));
                group.proxy(id, other).impose(new Impairments(hole, hole));
            }
        }
    }

    private void perform(PartitionShape shape, int firstId, long lengthNs) {
        List<Step> script = new ArrayList<>(shape.script(group.memberCount(), firstId - 1, lengthNs, random));
        script.sort(Comparator.comparingLong(Step::afterNs));
        int[][] cutCounts = new int[group.memberCount() + 1][group.memberCount() + 1];
        long beganNs = System.nanoTime();
        for (Step step : script) {
            last(beganNs + step.afterNs() - System.nanoTime());
            int from = step.fromOrdinal() + 1;
            int to = step.toOrdinal() + 1;
            cutCounts[from][to] += step.isCut() ? 1 : -1;
            Impairment there = impairment(cutCounts[from][to]);
            Impairment back = impairment(cutCounts[to][from]);
            group.proxy(from, to).impose(new Impairments(there, back));
            group.proxy(to, from).impose(new Impairments(back, there));
        }
    }

    private static Impairment impairment(int cutCount) {
        return cutCount > 0 ? Impairment.endAfter(0, End.BLACK_HOLE) : Impairment.NONE;
    }

    private void killInPartition() throws IOException, InterruptedException {
        List<Integer> struck = besides(victim(), group.memberCount() / 2);
        isolate(struck.get(0));
        kill(struck.subList(1, struck.size()));
        last(millis(200, 800));
    }

    private void impose(Impairment impairment, long lengthMaxMs) {
        for (FaultProxy proxy : group.proxies()) {
            proxy.impose(new Impairments(
                    random.hits(700) ? impairment : Impairment.NONE, random.hits(700) ? impairment : Impairment.NONE));
        }
        last(millis(300, lengthMaxMs));
    }

    private void corrupt() throws InterruptedException {
        long before = flippedBitCount();
        impose(new Impairment(0, 0, random.between(500, 20_000), -1, End.CLOSE), 600);
        Impairment anyway = new Impairment(0, 0, 500, -1, End.CLOSE);
        group.proxies().forEach(proxy -> proxy.impose(new Impairments(anyway, anyway)));
        await("a bit to be turned", () -> flippedBitCount() > before);
    }

    private long flippedBitCount() {
        return group.proxies().stream().mapToLong(FaultProxy::flippedBitCount).sum();
    }

    private void cut() throws InterruptedException {
        long before = acceptedCount();
        for (int i = 0; i < 3; i++) {
            for (FaultProxy proxy : group.proxies()) {
                if (i == 0 || random.hits(600)) {
                    proxy.cutAll(random.hits(500) ? End.RESET : End.CLOSE);
                }
            }
            last(millis(0, 200));
        }
        await("a connection to be made anew", () -> acceptedCount() > before);
    }

    private long acceptedCount() {
        return group.proxies().stream().mapToLong(FaultProxy::acceptedCount).sum();
    }

    private void transfer() throws InterruptedException {
        Status leader = group.leader();
        if (leader != null) {
            int target = random.hits(500) ? 0 : 1 + leader.memberId() % group.memberCount();
            Response response = group.request(leader.memberId(), "transfer " + target, 5_000);
            group.tally().met("transfer " + (response == null ? "late" : response.word()));
        }
    }

    private void demote(int id) throws InterruptedException {
        reach("demote " + id, status -> status.learners().equals(Integer.toString(id)));
        last(millis(0, 200));
        reach("promote " + id, status -> status.voters().equals(group.all()));
    }

    private void replace(int id) throws IOException, InterruptedException {
        String others = group.allBut(id);
        reach("remove " + id, status -> status.voters().equals(others));
        group.wipe(id);
        group.startJoining(id, others);
        reach("learner " + id, status -> status.learners().equals(Integer.toString(id)));
        reach("promote " + id, status -> status.voters().equals(group.all()));
    }

    /** The member must neither vote nor count with its empty directory, since the lost one had acknowledged entries. */
    private void wipe(int id) throws IOException, InterruptedException {
        await("one directory for each member", () -> {
            Status leader = group.leader();
            return leader != null && leader.isPinned() && leader.isSettled();
        });
        group.wipe(id);
        group.start(List.of(id));
        last(millis(100, 800));
        Status strange = group.status(id);
        if (strange != null && strange.role().equals("LEADER")) {
            throw new AssertionError("member " + id + " leads with an empty directory: " + strange);
        }
        replace(id);
    }

    /** Requests a change from the leader until it is committed. */
    private void reach(String change, Predicate<Status> isThere) throws InterruptedException {
        await("to " + change, () -> {
            Status leader = group.leader();
            if (leader == null) {
                return false;
            }
            if (isThere.test(leader)) {
                return leader.isSettled();
            }
            Response response = group.request(leader.memberId(), change, 1_000);
            group.tally().met(change.split(" ", -1)[0] + " " + (response == null ? "late" : response.word()));
            return false;
        });
    }

    private void awaitResponses(Strike strike) throws InterruptedException {
        int before = history.callCount();
        await("calls to go on after " + strike, () -> history.callCount() >= before + callsAfterCount);
    }

    /** A condition to wait for. */
    interface Condition {
        boolean holds() throws InterruptedException;
    }

    /** Polls until the condition holds; fails after far more time than it may take, or if a member ended on its own. */
    void await(String what, Condition condition) throws InterruptedException {
        try {
            Eventually.holdsOnSlowSystem(what, () -> {
                if (condition.holds()) {
                    return true;
                }
                assertEquals("", group.endedByItself());
                return false;
            });
        } catch (ConditionTimeoutException | AssertionError failure) {
            throw new AssertionError("waited in vain for " + what + " over " + network + states(), failure);
        }
    }

    private String states() throws InterruptedException {
        StringBuilder states = new StringBuilder();
        for (int id : group.ids()) {
            states.append("\n").append(group.status(id));
        }
        return states.toString();
    }
}
