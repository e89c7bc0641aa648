package dev.steppe.claim;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.SteppedFleet.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.NodeClaim.Grant;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.EngineWorld;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whose claims hold against whom; see {@code engine/docs/jobs/queue.md#order}. */
final class PrecedenceTest {
    private static final JobKey OWN = new JobKey("own", "job");
    private static final JobKey OTHER = new JobKey("own", "other");
    private static final QueuePosition POSITION = new QueuePosition(50, 10);
    private static final Precedence FIRST = new Precedence(OWN, POSITION, true, null);

    /** With weights, the job yields to the namespace {@code earlier}. */
    @ParameterizedTest
    @CsvSource({
        // namespace, priority and age of the other job; by age; weights; binds; is ahead
        "own,     49,  1, false, false, true,  true",
        "own,     51, 99, true,  false, false, false",
        "own,     50, 11, true,  false, true,  true",
        "own,     50, 11, false, false, false, true",
        "own,     50, 10, true,  false, false, false",
        "later,   50,  9, true,  false, false, false",
        "later,   50,  9, false, true,  true,  true",
        "earlier, 50, 11, true,  true,  false, false",
        "earlier, 49, 11, true,  true,  true,  true",
        "own,     50,  9, true,  true,  false, false",
    })
    void priorityComesFirstThenTheShareThenTheAge(
            String namespace,
            int priority,
            long id,
            boolean byAge,
            boolean hasWeights,
            boolean binds,
            boolean isAhead) {
        Precedence own = new Precedence(OWN, POSITION, byAge, hasWeights ? new TreeSet<>(Set.of("earlier")) : null);
        QueuePosition other = new QueuePosition(priority, id);

        assertEquals(binds, own.binds(new JobKey(namespace, "other"), other));
        assertEquals(isAhead, own.isAheadOf(new JobKey(namespace, "other"), other));
    }

    @Test
    void ofTwoReservationsThatHoldAgainstEachOtherTheEarlierTurnWins() {
        JobKey rival = new JobKey("rival", "job");
        Precedence earlier = new Precedence(OWN, POSITION, true, new TreeSet<>(), 1);
        Precedence later = new Precedence(rival, POSITION, true, new TreeSet<>(), 2);
        List<QuotaClaim> both =
                List.of(new QuotaClaim("q", earlier, Usage.NONE), new QuotaClaim("q", later, Usage.NONE));

        assertTrue(earlier.isAheadOf(later));
        assertFalse(later.isAheadOf(earlier));
        assertFalse(Promise.binding(both, OWN, POSITION).test(later));
        assertTrue(Promise.binding(both, rival, POSITION).test(earlier));
    }

    @Test
    void aJobIsNotAheadOfItself() {
        assertFalse(FIRST.binds(OWN, QueuePosition.LAST));
        assertFalse(FIRST.isAheadOf(OWN, QueuePosition.LAST));
    }

    @Test
    void theLastOfAPriorityIsBeforeTheFirstOfALowerOne() {
        assertTrue(POSITION.isBefore(QueuePosition.lastOf(50)));
        assertTrue(QueuePosition.lastOf(50).isBefore(new QueuePosition(49, 1)));
        assertFalse(QueuePosition.lastOf(50).isBefore(POSITION));
    }

    @Test
    void aJobIsAsOldAsItsVersionOrItsEarlierWait() {
        EngineWorld world = new EngineWorld();
        world.nodes(node("n0", 1));
        Evaluation first = world.submit(batch("job", 70, 1, 1));
        Evaluation later = world.requestEvaluation(first.job());
        Evaluation second = first.toBuilder().id(first.id() + 1).build();
        Evaluation waiting = later.withBlockage(Blockage.NONE.withSince(new Blockage.Since(7, 1)), "");

        assertEquals(new QueuePosition(70, first.id()), QueuePosition.of(later, world.view()));
        assertEquals(new QueuePosition(70, second.id()), QueuePosition.of(second, world.view()));
        assertEquals(new QueuePosition(70, 7), QueuePosition.of(waiting, world.view()));
        assertEquals(new QueuePosition(70, later.id()), QueuePosition.of(later, new EngineWorld().view()));
    }

    @Test
    void claimsOnAQuotaAddUpForTheJobsBehindThem() {
        Usage core = Usage.of(Resources.cores(1), Held.NONE);
        NamedAmounts seats = NamedAmounts.of("seats", 2);
        Claims claims = new Claims(
                7,
                0,
                new NodeClaim[0],
                false,
                List.of(
                        new QuotaClaim("q", FIRST, core),
                        new QuotaClaim("q", FIRST, core),
                        new QuotaClaim("another", FIRST, core),
                        new QuotaClaim(QuotaClaim.LIMITS, FIRST, Usage.NONE.with(seats))));

        assertEquals(core.times(2), claims.onQuota("q", OTHER, QueuePosition.LAST));
        assertEquals(Usage.NONE, claims.onQuota("q", OTHER, QueuePosition.lastOf(51)));
        assertEquals(seats, claims.onLimits(OTHER, QueuePosition.LAST));
    }

    @Test
    void grantsAddUpOverTheNodes() {
        NodeClaim claim = new NodeClaim(
                List.of(new Grant(OWN, POSITION, 2, NodeAmounts.NONE), new Grant(OWN, POSITION, 1, NodeAmounts.NONE)),
                List.of());
        NodeClaim[] byOrdinal = {claim, null, claim};
        Claims shared = new Claims(7, 0, byOrdinal, true, List.of());

        assertEquals(7, shared.viewIndex());
        assertEquals(6, shared.grantedTo(OWN));
        assertEquals(claim, shared.on(2));
        assertNull(shared.on(3));
        assertFalse(shared.hasNoShareFor(OWN));
        assertTrue(shared.hasNoShareFor(OTHER));
        assertFalse(new Claims(7, 0, byOrdinal, false, List.of()).hasNoShareFor(OTHER));
        assertTrue(claim.isGrantedAt(50));
        assertFalse(claim.isGrantedAt(51));
    }

    @Test
    void anEndlessTimeLimitDoesNotOverflow() {
        Claims claims = new Claims(7, 100, new NodeClaim[0], false, List.of());
        assertEquals(105, claims.endMs(5));
        assertEquals(Long.MAX_VALUE, claims.endMs(Long.MAX_VALUE));
    }

    @Test
    void eachReservationCountsOnWhatItAwaitsAfterThoseBeforeIt() {
        List<Reservation> reservations = List.of(
                new Reservation(FIRST, NodeAmounts.of(5, 0, 0), NodeAmounts.of(3, 0, 0), 100),
                new Reservation(FIRST, NodeAmounts.of(4, 0, 0), NodeAmounts.of(4, 0, 0), 200));
        NodeAmounts free = NodeAmounts.of(10, 0, 0);

        assertEquals(NodeAmounts.ALL, NodeClaim.spare(free, reservations, any -> true, 100));
        assertEquals(NodeAmounts.of(8, 0, 0), NodeClaim.spare(free, reservations, any -> true, 200));
        assertEquals(NodeAmounts.of(5, 0, 0), NodeClaim.spare(free, reservations, any -> true, 201));
        assertEquals(NodeAmounts.ALL, NodeClaim.spare(free, reservations, any -> false, 201));
    }
}
