package dev.steppe.rank.preempt;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the allocations to preempt so that a quota has room: those of the lowest possible highest priority, then the
 * smallest allocation that suffices alone, else few. None of them could stay. Valid for one view and one preempting
 * job.
 */
final class QuotaPreemption {
    /** Single allocations before gangs; the largest allocations first, so that few suffice. */
    private static final Comparator<Candidate> FEWEST = Comparator.comparingInt(Candidate::memberCount)
            .thenComparingLong(candidate -> -candidate.victim().amount());

    private final List<Candidate> byPriority;
    private final List<Candidate> smallestFirst;
    private final List<Candidate> fewestFirst;

    private record Candidate(Victim victim, Usage usage) {
        int memberCount() {
            return victim.members().size();
        }
    }

    /** {@code victims}: the candidates under the quota, ordered by {@link Victim#LEAST_IMPORTANT}. */
    QuotaPreemption(List<Victim> victims) {
        byPriority = victims.stream()
                .map(victim -> new Candidate(
                        victim, victim.members().stream().map(Usage::of).reduce(Usage.NONE, Usage::plus)))
                .toList();
        smallestFirst = byPriority.stream()
                .sorted(Comparator.comparing(Candidate::victim, Victim.SMALLEST))
                .toList();
        fewestFirst = byPriority.stream().sorted(FEWEST).toList();
    }

    /**
     * The allocations whose removal gives the budget room for {@code need}; null if all together do not.
     *
     * @param isGone whether an allocation is preempted already, and the budget has its usage back
     */
    @Nullable
    List<Allocation> victims(QuotaBudget budget, Usage need, Predicate<AllocationId> isGone) {
        Predicate<Usage> suffices = freed -> budget.shortageWithout(freed, need) == null;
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
            if (isOption.test(candidate) && suffices.test(candidate.usage())) {
                return candidate.victim().members();
            }
        }
        return best.stream()
                .flatMap(candidate -> candidate.victim().members().stream())
                .toList();
    }

    /** The shortest prefix of the options that suffices; null if none does. */
    private static @Nullable List<Candidate> firstThatSuffice(
            List<Candidate> candidates, Predicate<Candidate> isOption, Predicate<Usage> suffices) {
        List<Candidate> first = new ArrayList<>();
        Usage freed = Usage.NONE;
        boolean isEnough = suffices.test(freed);
        for (int i = 0; !isEnough && i < candidates.size(); i++) {
            if (isOption.test(candidates.get(i))) {
                first.add(candidates.get(i));
                freed = freed.plus(candidates.get(i).usage());
                isEnough = suffices.test(freed);
            }
        }
        return isEnough ? first : null;
    }

    /** Spares as many as possible, the last first. */
    private static List<Candidate> needed(List<Candidate> enough, Predicate<Usage> suffices) {
        List<Candidate> needed = new ArrayList<>();
        Usage freed = enough.stream().map(Candidate::usage).reduce(Usage.NONE, Usage::plus);
        for (int i = enough.size() - 1; i >= 0; i--) {
            Usage without = freed.minus(enough.get(i).usage());
            if (suffices.test(without)) {
                freed = without;
            } else {
                needed.add(enough.get(i));
            }
        }
        return needed;
    }
}
