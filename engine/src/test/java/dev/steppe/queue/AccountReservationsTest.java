package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.Precedence;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.model.placement.Usage;
import dev.steppe.queue.Account.Reserved;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The running sums of an account's reservations, beside a plain loop. The parameter is the seed. */
final class AccountReservationsTest {
    @AutoClose
    private final QueueWorld world = new QueueWorld();

    /** A pass reads the published reservations and its own copies side by side. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void everyCopyAddsUpItsOwnHoldersAhead(long seed) {
        for (int i = 0; i < 6; i++) {
            world.run(batch("j" + i, 1, 1));
        }
        List<Waiter> waiters = world.blocked().stream()
                .map(row -> new Waiter(row, world.view(), 0))
                .toList();
        SplittableRandom random = new SplittableRandom(seed);
        List<AccountReservations> copies = new ArrayList<>(List.of(AccountReservations.NONE));

        for (int step = 0; step < 2_000; step++) {
            Waiter waiter = waiters.get(random.nextInt(waiters.size()));
            Precedence precedence = new Precedence(waiter.job, waiter.position, true, null, random.nextInt(2));
            Usage need = new Usage(1 + random.nextInt(2), 0, 0, 0, 0, Collections.emptySortedMap());
            Reserved next = new Reserved(waiter, new QuotaClaim("q", precedence, need), need, need, step, false);
            copies.add(copies.getLast().with(waiter, random.nextInt(3) == 0 ? null : next));

            AccountReservations read = copies.get(Math.max(0, copies.size() - 1 - random.nextInt(3)));
            Usage expected = read.all().stream()
                    .filter(each -> each.precedence().isAheadOf(precedence))
                    .map(Reserved::need)
                    .reduce(Usage.NONE, Usage::plus);
            assertEquals(expected, read.needAheadOf(precedence), "step " + step);
        }
    }
}
