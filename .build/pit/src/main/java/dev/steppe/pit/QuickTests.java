package dev.steppe.pit;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.help.PitHelpError;
import org.pitest.testapi.AbstractTestUnit;
import org.pitest.testapi.Configuration;
import org.pitest.testapi.Description;
import org.pitest.testapi.ResultCollector;
import org.pitest.testapi.TestGroupConfig;
import org.pitest.testapi.TestPluginFactory;
import org.pitest.testapi.TestSuiteFinder;
import org.pitest.testapi.TestUnit;
import org.pitest.testapi.TestUnitExecutionListener;
import org.pitest.testapi.TestUnitFinder;

/**
 * Offers PIT each test method of JUnit and jqwik that has none of the excluded tags. PIT's own plugin for JUnit 5 runs
 * all tests in order to find them, again in each JVM that follows a mutant's endless loop.
 */
public final class QuickTests implements TestPluginFactory {
    @Override
    public Configuration createTestFrameworkConfiguration(
            TestGroupConfig tags,
            ClassByteArraySource classes,
            Collection<String> runners,
            Collection<String> methods) {
        return new Finder(LauncherFactory.create(), tags.getExcludedGroups());
    }

    @Override
    public String name() {
        return "quick-tests";
    }

    @Override
    public String description() {
        return "Finds the methods of JUnit and jqwik without running them";
    }

    private record Finder(Launcher launcher, List<String> excludedTags) implements Configuration, TestUnitFinder {
        @Override
        public List<TestUnit> findTestUnits(Class<?> type, TestUnitExecutionListener unused) {
            if (Modifier.isAbstract(type.getModifiers())
                    || !type.getNestHost().getName().endsWith("Test")) {
                return List.of();
            }
            List<TestUnit> tests = new ArrayList<>();
            for (Method method :
                    AnnotationSupport.findAnnotatedMethods(type, Testable.class, HierarchyTraversalMode.TOP_DOWN)) {
                tests.add(new TestMethod(this, type, method));
            }
            return List.copyOf(tests);
        }

        Optional<Throwable> failureOf(Class<?> type, Method method) {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            launcher.execute(
                    LauncherDiscoveryRequestBuilder.request()
                            .selectors(DiscoverySelectors.selectMethod(type, method))
                            .filters(EngineFilter.includeEngines(engineOf(method)), TagFilter.excludeTags(excludedTags))
                            .build(),
                    listener);
            return listener.getSummary().getFailures().stream().findFirst().map(Failure::getException);
        }

        private static String engineOf(Method method) {
            boolean isJqwik = Arrays.stream(method.getAnnotations())
                    .anyMatch(
                            annotation -> annotation.annotationType().getName().startsWith("net.jqwik."));
            return isJqwik ? "jqwik" : "junit-jupiter";
        }

        @Override
        public TestUnitFinder testUnitFinder() {
            return this;
        }

        @Override
        public TestSuiteFinder testSuiteFinder() {
            return type -> List.of();
        }

        @Override
        public Optional<PitHelpError> verifyEnvironment() {
            return Optional.empty();
        }
    }

    private static final class TestMethod extends AbstractTestUnit {
        private final Finder finder;
        private final Class<?> type;
        private final Method method;

        TestMethod(Finder finder, Class<?> type, Method method) {
            super(new Description(method.getName(), type));
            this.finder = finder;
            this.type = type;
            this.method = method;
        }

        private boolean fails() {
            return finder.failureOf(type, method).isPresent();
        }

        @Override
        public void execute(ResultCollector results) {
            results.notifyStart(getDescription());
            Optional<Throwable> failure = finder.failureOf(type, method);
            if (failure.isEmpty() || ActiveMutant.failsAnyway(this::fails)) {
                results.notifyEnd(getDescription());
            } else {
                results.notifyEnd(getDescription(), failure.get());
            }
        }
    }
}
