package dev.steppe.queue;

import dev.steppe.backlog.NextNames;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.command.Heir;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.NodeRow;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.StateView;
import dev.steppe.verify.SinglePlacementCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the jobs that {@link Offers} would grant the room which is about to come free on one node, as far as they need
 * no planner ({@code engine/docs/internals/hand-over.md#who-inherits}). Used once.
 *
 * <p>It takes the first demand that may fit, and stops at the first that cannot be an heir. In doubt a demand fits, so
 * none is passed that the queue would have served. For example, four cores come free. An array at the head has one name
 * left, and gets one core. The next job needs a port, which a planner has to choose. It and the jobs behind it get the
 * other three cores in the usual way.
 *
 * <p>A quota or a limit is wanted on all nodes, and a share depends on all of them. So an heir takes no more of these
 * than the ends give back. It inherits an account only if all demands that need the account are like its own, so that
 * it is the first of them on any node. With shares it inherits only from its own namespace, and only if it has the turn
 * even before the ends.
 */
final class HeirSearch implements Supply {
    private final QueueParts parts;
    private final WaiterIndex index;
    private final SinglePlacementCheck check;
    private final FreedRoom room;
    private final StateView view;
    private final NodeRow node;
    private final long nowMs;
    /** The room that the heirs found so far have left. */
    private NodeAmounts left;

    private NamedAmounts limitsLeft;
    /** The accounts that the ends give back to, and that some demand needs. */
    private final List<Account> wanted = new ArrayList<>(0);

    HeirSearch(QueueParts parts, WaiterIndex index, SinglePlacementCheck check, FreedRoom room, long nowMs) {
        this.parts = parts;
        this.index = index;
        this.check = check;
        this.room = room;
        this.nowMs = nowMs;
        view = parts.view();
        node = room.node();
        left = room.amounts();
        limitsLeft = room.limits();
        for (Account account : parts.accounts().known(room.namespace(), room.limits())) {
            if (index.hasDemandOf(account)) {
                wanted.add(account);
            }
        }
    }

    /**
     * The heirs, in order. A job with one allocation leaves the index, and counts as woken. One with more stays, as
     * apply numbers its names.
     *
     * @param isHeldUp whether an evaluation under way keeps the job, at its position, from being an heir
     */
    List<Heir> find(Predicate<Waiter> isHeldUp) {
        List<Heir> heirs = new ArrayList<>();
        List<Demand> exhausted = new ArrayList<>(0);
        int startCount = room.startsMax();
        for (Demand demand = first(); demand != null && startCount > 0; demand = first()) {
            Waiter waiter = demand.waiter;
            JobVersion job = view.job(waiter.job);
            int fittingCount = job != null && mayInherit(demand, job) && !isHeldUp.test(waiter)
                    ? fittingCount(demand.shape.need(), startCount)
                    : 0;
            int waitingCount = job == null || fittingCount == 0 ? 0 : waitingCountOf(demand, job);
            int count = Math.min(fittingCount, waitingCount);
            if (job == null || count == 0) {
                break;
            }
            heirs.add(new Heir(node.node().id(), waiter.job, job.indexes().jobModifyIndex(), count));
            left = left.minus(demand.shape.need().amounts().times(count));
            limitsLeft = limitsLeft.minus(demand.shape.need().limits().times(count));
            startCount -= count;
            if (count < waitingCount || lacksNames(job, count)) {
                break;
            }
            index.remove(demand);
            if (job.spec().totalCount() > 1) {
                exhausted.add(demand);
            } else {
                demand.ungrantedCount = 0;
                waiter.isWoken = true;
                waiter.isHeir = true;
            }
        }
        exhausted.forEach(index::add);
        return heirs;
    }

    private @Nullable Demand first() {
        if (left.isNone()) {
            return null;
        }
        Demand onNode = index.first(this, nowMs);
        if (wanted.isEmpty()) {
            return onNode;
        }
        // The search misses a demand whose account is exhausted until the ends are applied.
        Demand ofAccounts = index.firstIfAlike(wanted.get(0));
        boolean isFirst = ofAccounts != null
                && wanted.stream().allMatch(account -> isFirstIn(account, ofAccounts))
                && (onNode == null
                        || onNode.equals(ofAccounts)
                        || (parts.shares() == null && ofAccounts.waiter.position.isBefore(onNode.waiter.position)));
        return isFirst ? ofAccounts : null;
    }

    private boolean isFirstIn(Account account, Demand demand) {
        return demand.equals(index.firstIfAlike(account))
                && account.reservations().all().stream()
                        .noneMatch(holder -> holder.waiter().position.isBefore(demand.waiter.position));
    }

    private int fittingCount(Size need, int countMax) {
        long count = left.fittingCount(need.amounts(), countMax);
        for (int i = 0; i < need.limits().size(); i++) {
            count = Math.min(
                    count,
                    limitsLeft.get(need.limits().nameAt(i)) / need.limits().amountAt(i));
        }
        return (int) count;
    }

    private boolean mayInherit(Demand demand, JobVersion job) {
        Waiter waiter = demand.waiter;
        Shortfall shortfall = waiter.shortfall;
        return demand.needs != null
                && shortfall != null
                && shortfall.isTail()
                && demand.needs.version().indexes().jobModifyIndex()
                        == job.indexes().jobModifyIndex()
                && !job.stopped()
                && job.spec().multiregion() == null
                && job.spec().groups().size() == 1
                && job.spec().totalCount() >= room.jobCountMin()
                && demand.lane.reclaim().isNone()
                && wanted.containsAll(demand.lane.accounts())
                && (parts.shares() == null || waiter.job.namespace().equals(room.namespace()))
                && parts.reader().isPlain(waiter)
                && check.plainAmountOf(job.spec(), node, view) != null
                && parts.holdsAgainst(waiter, Purpose.PLACEMENT, node.ordinal()).isEmpty()
                && wanted.stream()
                        .allMatch(account ->
                                account.holdsAgainst(waiter, Purpose.PLACEMENT).isEmpty())
                && !isReservedAgainst(waiter.job, waiter.position);
    }

    private boolean isReservedAgainst(JobKey job, QueuePosition position) {
        List<NodeClaim.Reservation> reservations = parts.claims().reservationsOn(node.ordinal());
        if (reservations.isEmpty()) {
            return false;
        }
        Predicate<Precedence> binds = Promise.binding(reservations, job, position);
        return reservations.stream().anyMatch(reservation -> binds.test(reservation.precedence()));
    }

    /** Whether apply will find fewer unused names than the array waits with, as an earlier run has had them. */
    private boolean lacksNames(JobVersion job, int count) {
        return job.spec().totalCount() > 1
                && NextNames.of(view, job) == null
                && NextNames.read(view, job).leftCountOf(job) < count;
    }

    private int waitingCountOf(Demand demand, JobVersion job) {
        if (job.spec().totalCount() == 1) {
            return !demand.waiter.isWoken && view.isUnplaced(job.key()) ? 1 : 0;
        }
        NextNames names = NextNames.of(view, job);
        return names == null ? demand.count : names.leftCountOf(job);
    }

    @Override
    public int nodeClass() {
        return NodeOffering.classOf(node.ordinal(), view);
    }

    /** Grants and reservations are left aside, and so is what an update would free. */
    @Override
    public boolean mayTake(ReclaimRule reclaim, @Nullable String namespace, QueuePosition position, Size least) {
        return (reclaim.replaced() != null && parts.calendar().mayRunOn(reclaim.replaced(), node.ordinal()))
                || parts.calendar()
                        .room(node.ordinal(), reclaim.priority())
                        .plus(left)
                        .covers(least.amounts());
    }

    @Override
    public Suitability suitabilityFor(Demand sample, QueuePosition first, Size least) {
        Demand.Needs needs = sample.needs;
        return needs == null || parts.reader().feasibility(needs, view).meetsRequirements(node.ordinal())
                ? Suitability.MAYBE
                : Suitability.NOT_NOW;
    }

    @Override
    public boolean takes(Demand demand) {
        return demand.needs == null
                || (mayTake(demand.lane.reclaim(), null, demand.waiter.position, demand.shape.need())
                        && parts.accounts().admit(demand, node.node(), nowMs));
    }
}
