package dev.steppe.pit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Properties;
import org.pitest.classpath.CodeSource;
import org.pitest.mutationtest.build.MutationGrouper;
import org.pitest.mutationtest.build.MutationGrouperFactory;
import org.pitest.mutationtest.commandline.OptionsParser;
import org.pitest.mutationtest.commandline.ParseResult;
import org.pitest.mutationtest.commandline.PluginFilter;
import org.pitest.mutationtest.config.PluginServices;
import org.pitest.mutationtest.config.ReportOptions;
import org.pitest.mutationtest.config.SettingsFactory;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.tooling.AnalysisResult;
import org.pitest.mutationtest.tooling.EntryPoint;

/**
 * PIT's command line, with one JVM for each of its threads. PIT itself starts a JVM for each class, which takes longer
 * than the class's mutants in a sample. {@link ActiveMutant} restores a class before the next one is mutated.
 */
public final class PitMain {
    private PitMain() {}

    /** Takes PIT's options. */
    public static void main(String[] arguments) throws Exception {
        PluginServices plugins = PluginServices.makeForContextLoader();
        ParseResult parsed = new OptionsParser(new PluginFilter(plugins)).parse(arguments);
        if (!parsed.isOk()) {
            throw new IllegalArgumentException(parsed.getErrorMessage().orElse("PIT refuses the options"));
        }
        ReportOptions options = parsed.getOptions();
        SettingsFactory settings = new SettingsFactory(options, plugins) {
            @Override
            public MutationGrouperFactory getMutationGrouper() {
                return new GroupPerThread();
            }
        };
        AnalysisResult result = new EntryPoint().execute(null, options, settings, new HashMap<>());
        if (result.getError().isPresent()) {
            throw result.getError().get();
        }
    }

    private static final class GroupPerThread implements MutationGrouperFactory {
        @Override
        public MutationGrouper makeFactory(Properties settings, CodeSource code, int threadCount, int unitSize) {
            return (classes, mutants) -> deal(mutants, Math.min(threadCount, mutants.size()));
        }

        private static List<List<MutationDetails>> deal(Collection<MutationDetails> mutants, int groupCount) {
            List<List<MutationDetails>> groups = new ArrayList<>();
            while (groups.size() < groupCount) {
                groups.add(new ArrayList<>());
            }
            int dealtCount = 0;
            for (MutationDetails mutant : mutants) {
                groups.get(dealtCount++ % groupCount).add(mutant);
            }
            return groups;
        }

        @Override
        public String description() {
            return "Runs the mutants of many classes in one JVM";
        }
    }
}
