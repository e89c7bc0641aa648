package dev.steppe.check.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.rank.FitPolicy;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The built-in policies keep the contracts, and each kind of violation is detected. */
final class ContractsTest {
    private static final long SEED = 7;

    private interface Score {
        int of(Wish request, NodeRow node, ProposedState proposal);
    }

    private record Named(String name, Score score) implements Scorer {
        @Override
        public int score(Wish request, NodeRow node, ProposedState proposal) {
            return score.of(request, node, proposal);
        }
    }

    @Test
    void acceptsBuiltInPolicies() {
        for (long seed = 0; seed < 20; seed++) {
            assertEquals(List.of(), ScorerContract.breaches(FitPolicy.BINPACK, seed));
            assertEquals(List.of(), ScorerContract.breaches(FitPolicy.SPREAD, seed));
        }
    }

    static Stream<Arguments> brokenScorers() {
        AtomicInteger requested = new AtomicInteger();
        return Stream.of(
                Arguments.of("its name is not in lower case", new Named("Rack", (request, node, proposal) -> 0)),
                Arguments.of("a score is out of range", new Named("rack", (wanted, node, proposal) -> 1_000_001)),
                Arguments.of(
                        "the same question gets another answer",
                        new Named("rack", (request, node, proposal) -> requested.getAndIncrement() / 50 % 1_000)),
                Arguments.of(
                        "the answer hangs on the order of machines or allocations",
                        new Named("rack", (request, node, proposal) -> node.ordinal())),
                Arguments.of(
                        "an answer allocates more than 4096 bytes",
                        new Named(
                                "rack",
                                (request, node, proposal) -> "x".repeat(10_000).length())),
                Arguments.of(
                        "it throws java.lang.IllegalStateException: no",
                        new Named("rack", (request, node, proposal) -> {
                            throw new IllegalStateException("no");
                        })),
                Arguments.of("it changes the proposal", new Named("rack", (request, node, proposal) -> {
                    proposal.liveOn(node.ordinal()).forEach(allocation -> proposal.stop(allocation.id()));
                    return 0;
                })));
    }

    @ParameterizedTest
    @MethodSource("brokenScorers")
    void detectsViolationsOfScorerContract(String message, Scorer broken) {
        assertEquals(message, ScorerContract.breaches(broken, SEED).get(0));
    }

    @Test
    void acceptsCorrectChecks() {
        FeasibilityCheck ofClass = (node, job, group) -> node.datacenter().equals("dc1") ? "dc1 is being moved" : null;
        assertEquals(List.of(), FeasibilityContract.breaches(ofClass, SEED));
        assertEquals(List.of(), FeasibilityContract.breaches(new OwnName(true), SEED));
    }

    /** Rejects half of the nodes by their names. */
    private record OwnName(boolean isUnique) implements FeasibilityCheck {
        @Override
        public @Nullable String refusal(Node node, Job job, TaskGroup group) {
            return node.name().hashCode() % 2 == 0 ? "an even name" : null;
        }
    }

    static Stream<Arguments> brokenChecks() {
        AtomicInteger requested = new AtomicInteger();
        return Stream.of(
                Arguments.of(
                        "machines of one class are answered differently, and isUnique() is false", new OwnName(false)),
                Arguments.of("a reason says nothing", (FeasibilityCheck) (node, job, group) -> " "),
                Arguments.of("a reason has more than 128 characters", (FeasibilityCheck)
                        (node, job, group) -> "x".repeat(129)),
                Arguments.of("the same question gets another answer", (FeasibilityCheck)
                        (node, job, group) -> requested.getAndIncrement() / 30 % 2 == 0 ? "busy" : null),
                Arguments.of("it throws java.lang.IllegalStateException: no", (FeasibilityCheck) (node, job, group) -> {
                    throw new IllegalStateException("no");
                }));
    }

    @ParameterizedTest
    @MethodSource("brokenChecks")
    void detectsViolationsOfFeasibilityContract(String message, FeasibilityCheck broken) {
        assertEquals(message, FeasibilityContract.breaches(broken, SEED).get(0));
    }
}
