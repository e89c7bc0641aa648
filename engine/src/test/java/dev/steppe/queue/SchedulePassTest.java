package dev.steppe.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.net.URL;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pass only reads the queue, so that its result depends on its arguments and takes effect when it is published. */
@Tag("check")
final class SchedulePassTest {
    private static final List<Class<?>> OF_PASS = List.of(
            AccountDraft.class,
            BookingDraft.class,
            DomainChoice.class,
            FuturePlan.class,
            Gains.class,
            Horizon.class,
            LostNodes.class,
            ReservationDraft.class,
            ReservationPlanner.class,
            ScheduleDraft.class,
            SchedulePass.class,
            SlotSearch.class,
            UnknownStarts.class);

    /** The classes whose state outlives a pass. */
    private static final List<Class<?>> OF_QUEUE = List.of(
            Account.class,
            Accounts.class,
            Calendar.class,
            Candidate.class,
            ClaimTable.class,
            Competitors.class,
            Contenders.class,
            Demand.class,
            Holders.class,
            PlanningBudget.class,
            ReservationTracker.class,
            Rivals.class,
            Shares.class,
            Turns.class,
            Waiter.class);

    private static Set<String> targetsOf(Function<JavaClass, Stream<? extends JavaAccess<?>>> accesses) {
        List<URL> classes = OF_PASS.stream()
                .flatMap(type -> Stream.of(type.getNestMembers()))
                .map(type -> type.getResource("/" + type.getName().replace('.', '/') + ".class"))
                .toList();
        return new ClassFileImporter()
                .importUrls(classes).stream()
                        .flatMap(accesses)
                        .filter(access -> OF_QUEUE.stream().anyMatch(access.getTargetOwner()::isEquivalentTo))
                        .map(access -> access.getTargetOwner().getSimpleName() + "." + access.getName())
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void setsNoFieldOfTheQueue() {
        assertEquals(
                Set.of(),
                targetsOf(type -> type.getFieldAccessesFromSelf().stream()
                        .filter(access -> access.getAccessType() == JavaFieldAccess.AccessType.SET)));
    }

    /** Some of these methods fill a cache. */
    @Test
    void callsOnlyMethodsThatRead() {
        String reads = """
                Account.budgetBeside Account.holdsAgainst Account.reservations Account.used
                Calendar.free Calendar.held Calendar.isHeld Calendar.lackOn Calendar.mayRunOn Calendar.outlook
                Calendar.readCount
                Candidate.awaitedAccount Candidate.awaitsAccount Candidate.outranks Candidate.withoutTurn
                ClaimTable.isAsStrict ClaimTable.reservationsOn ClaimTable.roomHolds
                Demand.isAllAtOnce Demand.partOf Demand.shareAmounts
                Holders.bookedCount Holders.changes Holders.inOrder
                PlanningBudget.allows PlanningBudget.allowsMore
                Rivals.competeAt Rivals.hasTurn Rivals.isBelow Rivals.namespaces
                Waiter.allocationCount Waiter.isAllAtOnce Waiter.replaces Waiter.runMs""";

        assertEquals(
                new TreeSet<>(List.of(reads.split("\\s+"))),
                targetsOf(type -> Stream.of(type.getMethodCallsFromSelf(), type.getMethodReferencesFromSelf())
                        .flatMap(Collection::stream)));
    }
}
