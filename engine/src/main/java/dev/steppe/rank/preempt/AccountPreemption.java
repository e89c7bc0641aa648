package dev.steppe.rank.preempt;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.rank.AccountScope;
import dev.steppe.rank.Charge;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the allocations to preempt so that a quota and limits have room: those of the lowest possible highest priority,
 * then the smallest allocation that suffices alone, else few. None of them could stay. Valid for one view and one
 * preempting job.
 */
final class AccountPreemption {
    /** Single allocations before gangs; those with most of what is lacking first, so that few suffice. */
    private static final Comparator<Candidate> FEWEST = Comparator.comparingInt(Candidate::memberCount)
            .thenComparingLong(candidate -> -candidate.lacked())
            .thenComparingLong(candidate -> -candidate.victim().amount());

    private final List<Candidate> byPriority;
    private final List<Candidate> smallestFirst;
    private final List<Candidate> fewestFirst;

    /** A victim with what it frees; for {@code lacked}, see {@link AccountScope#lackedIn}. */
    private record Candidate(Victim victim, Charge freed, long lacked) {
        int memberCount() {
            return victim.members().size();
        }
    }

    /** A search among {@code victims}, the holders of the accounts, ordered by {@link Victim#LEAST_IMPORTANT}. */
    AccountPreemption(List<Victim> victims, AccountScope scope, StateView view) {
        byPriority = victims.stream()
                .map(victim -> {
                    Charge freed = Charge.freedBy(victim.members(), scope.quota(), view);
                    return new Candidate(victim, freed, scope.lackedIn(freed));
                })
                .toList();
        smallestFirst = byPriority.stream()
                .sorted(Comparator.comparing(Candidate::victim, Victim.SMALLEST))
                .toList();
        fewestFirst = byPriority.stream().sorted(FEWEST).toList();
    }

    /**
     * The allocations whose removal suffices; null if all together do not.
     *
     * @param isGone whether an allocation is preempted already, and {@code suffices} counts on that
     */
    @Nullable
    List<Allocation> victims(Predicate<Charge> suffices, Predicate<AllocationId> isGone) {
        Predicate<Candidate> isLive =
                candidate -> !isGone.test(candidate.victim().id());
        List<Candidate> leastImportant = firstThatSuffice(byPriority, isLive, suffices);
        if (leastImportant == null || leastImportant.isEmpty()) {
            return leastImportant == null ? null : List.of();
        }
        int highest = leastImportant.get(leastImportant.size() - 1).victim().priority();
        Predicate<Candidate> isOption = candidate -> candidate.victim().priority() <= highest && isLive.test(candidate);
        List<Candidate> best =
                needed(Objects.requireNonNull(firstThatSuffice(fewestFirst, isOption, suffices)), suffices);
        long cost =
                best.stream().mapToLong(candidate -> candidate.victim().cost()).sum();
        for (int i = 0;
                i < smallestFirst.size() && smallestFirst.get(i).victim().cost() <= cost;
                i++) {
            Candidate candidate = smallestFirst.get(i);
            if (isOption.test(candidate) && suffices.test(candidate.freed())) {
                return candidate.victim().members();
            }
        }
        return best.stream()
                .flatMap(candidate -> candidate.victim().members().stream())
                .toList();
    }

    /** The shortest prefix of the options that suffices; null if none does. */
    private static @Nullable List<Candidate> firstThatSuffice(
            List<Candidate> candidates, Predicate<Candidate> isOption, Predicate<Charge> suffices) {
        List<Candidate> first = new ArrayList<>();
        Charge freed = Charge.NONE;
        boolean isEnough = suffices.test(freed);
        for (int i = 0; !isEnough && i < candidates.size(); i++) {
            if (isOption.test(candidates.get(i))) {
                first.add(candidates.get(i));
                freed = freed.plus(candidates.get(i).freed());
                isEnough = suffices.test(freed);
            }
        }
        return isEnough ? first : null;
    }

    /** The candidates that remain after sparing as many of {@code enough} as possible, the last first. */
    private static List<Candidate> needed(List<Candidate> enough, Predicate<Charge> suffices) {
        List<Candidate> needed = new ArrayList<>();
        Charge freed = enough.stream().map(Candidate::freed).reduce(Charge.NONE, Charge::plus);
        for (int i = enough.size() - 1; i >= 0; i--) {
            Charge without = freed.minus(enough.get(i).freed());
            if (suffices.test(without)) {
                freed = without;
            } else {
                needed.add(enough.get(i));
            }
        }
        return needed;
    }
}
