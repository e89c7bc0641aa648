package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.state.StateStore;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The test plays the leader, the clock and the timer of one server, which passes no view to its feed. */
final class ReadBarrierTest {
    private final StateStore store = new StateStore();
    private final List<Consumer<Answer>> requests = new ArrayList<>();
    private final RegionAccess access = (RegionAccess)
            Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RegionAccess.class}, this::invoke);
    private final ReadBarrier barrier = new ReadBarrier(
            access,
            new RegionFeed(access, Runnable::run, () -> 0, new BlockingQueries(null, new AtomicInteger(), null)));
    private long leaseIndex = -1;
    private long term = 1;
    private long nowNs;

    @SuppressWarnings("unchecked")
    private Object invoke(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "region" -> "global";
            case "view" -> store.view();
            case "leaseIndex" -> leaseIndex;
            case "nowNs" -> nowNs;
            case "listsOnlyPassing" -> false;
            case "status" ->
                new RaftStatus(1, RaftStatus.Role.FOLLOWER, term, 2, null, 0, null, null, null, null, null, null);
            case "request" -> requests.add((Consumer<Answer>) arguments[1]);
            default -> throw new AssertionError(method);
        };
    }

    private CompletableFuture<Boolean> pass() {
        return barrier.pass().toCompletableFuture();
    }

    private void respond(int request, long readIndex) {
        requests.get(request).accept(new GatewayMessage.Accepted(0, readIndex, -1));
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            barrier.tick();
        }
    }

    @Test
    void aLeaderPassesAtOnceOnlyUnderItsLeaseAndWithAllThatIsCommitted() {
        leaseIndex = 0;
        assertTrue(pass().getNow(false));
        leaseIndex = -1;
        assertFalse(barrier.isOpen(barrier.readIndex()));
        leaseIndex = 1;
        assertFalse(barrier.isOpen(barrier.readIndex()));
        assertFalse(pass().isDone());
        assertEquals(0, requests.size());
    }

    @Test
    void aReadSharesNoConfirmationThatBeganBeforeIt() {
        CompletableFuture<Boolean> first = pass();
        CompletableFuture<Boolean> second = pass();
        CompletableFuture<Boolean> third = pass();

        respond(0, 0);
        assertTrue(first.getNow(false));
        assertFalse(second.isDone());
        respond(1, 0);
        assertTrue(second.getNow(false) && third.getNow(false));
    }

    @Test
    void asksTheSuccessorOfASilentLeader() {
        CompletableFuture<Boolean> read = pass();
        tick(3);
        assertEquals(1, requests.size());

        term++;
        tick(1);
        respond(1, 0);

        assertTrue(read.getNow(false));
    }

    @Test
    void findsAViewThatWasPublishedOnlyAfterTheReadBeganToWait() {
        leaseIndex = 1;
        CompletableFuture<Boolean> read = pass();
        store.commit(1, 0);
        assertFalse(read.isDone());
        tick(1);
        assertTrue(read.getNow(false));
    }

    @Test
    void aServerThatLacksCommittedEntriesHasNotReplayed() {
        CompletableFuture<Boolean> read = pass();
        respond(0, 1);
        assertFalse(barrier.hasReplayed() || barrier.isCurrent());

        tick(ReadBarrier.TIMEOUT_TICKS);

        assertFalse(read.getNow(true));
    }

    @Test
    void lapsesWithoutConfirmationsAndCountsItsAgeFromTheRequest() {
        tick(1);
        nowNs = 70;
        respond(0, 0);
        assertEquals(70, barrier.ageNs());

        tick(ReadBarrier.LAPSE_TICKS);
        assertTrue(barrier.isCurrent());
        tick(1);
        assertFalse(barrier.isCurrent());
        assertTrue(barrier.hasReplayed());
        respond(1, 0);
        assertTrue(barrier.isCurrent());
    }
}
