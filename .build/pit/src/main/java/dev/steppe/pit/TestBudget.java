package dev.steppe.pit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.pitest.classinfo.ClassName;
import org.pitest.classpath.CodeSource;
import org.pitest.coverage.CoverageDatabase;
import org.pitest.coverage.TestInfo;
import org.pitest.mutationtest.build.DefaultTestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiserFactory;

/**
 * Gives a mutant the tests that reach it, as many as fit into {@code budgetMs}. Without a budget, each survivor in
 * central code would run most tests of its module. The score is therefore a lower bound.
 *
 * <p>Tests are ordered by their time, weighted by two guesses at their chance: a test in the mutant's package is likely
 * to look at the result, and a test is less likely to fail with each test of its class that has passed.
 */
public final class TestBudget implements TestPrioritiserFactory {
    private static final int OTHER_PACKAGE_WEIGHT = 20;

    /** What JUnit needs for a test that does nothing. */
    private static final int LAUNCH_MS = 2;

    @Override
    public TestPrioritiser makeTestPrioritiser(Properties settings, CodeSource code, CoverageDatabase coverage) {
        long budgetMs = Long.parseLong(settings.getProperty("budgetMs"));
        TestPrioritiser reaching = new DefaultTestPrioritiser(coverage);
        return mutant -> within(budgetMs, ordered(reaching.assignTests(mutant), mutant.getClassName()));
    }

    private static List<TestInfo> ordered(List<TestInfo> tests, ClassName mutated) {
        List<TestInfo> ordered = new ArrayList<>(tests);
        ordered.sort(Comparator.comparingInt(TestInfo::getTime).thenComparing(TestInfo::getName));
        Map<ClassName, Integer> countByClass = new HashMap<>();
        Map<TestInfo, Double> costs = new HashMap<>();
        for (TestInfo test : ordered) {
            ClassName owner = TestInfo.toDefiningClassName().apply(test);
            int weight = owner.getPackage().equals(mutated.getPackage()) ? 1 : OTHER_PACKAGE_WEIGHT;
            int rank = countByClass.merge(owner, 1, Integer::sum);
            costs.put(test, (test.getTime() + LAUNCH_MS) * weight * Math.sqrt(rank));
        }
        ordered.sort(Comparator.comparingDouble(test -> costs.getOrDefault(test, 0.0)));
        return ordered;
    }

    /** The first test runs in any case, since PIT would call a mutant without tests uncovered. */
    private static List<TestInfo> within(long budgetMs, List<TestInfo> tests) {
        List<TestInfo> chosen = new ArrayList<>();
        long spentMs = 0;
        for (TestInfo test : tests) {
            if (chosen.isEmpty() || spentMs + test.getTime() <= budgetMs) {
                chosen.add(test);
                spentMs += test.getTime() + LAUNCH_MS;
            }
        }
        return chosen;
    }

    @Override
    public String description() {
        return "Runs the most promising tests of a mutant, within a budget of time";
    }
}
