package dev.steppe.pit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.mutationtest.build.InterceptorParameters;
import org.pitest.mutationtest.build.InterceptorType;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.build.MutationInterceptorFactory;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.plugin.Feature;

/**
 * Keeps a {@code percent} of the mutants, drawn by a {@code seed}, and only those on the {@code lines} that a file
 * lists, each as {@code dev/steppe/fsm/EngineFsm.java:12}. A mutant is drawn by its method and position alone, so
 * unchanged code has the same sample in every commit.
 */
public final class MutantSelection implements MutationInterceptorFactory {
    @Override
    public MutationInterceptor createInterceptor(InterceptorParameters parameters) {
        Properties settings = parameters.data().getFreeFormProperties();
        double percent = Double.parseDouble(settings.getProperty("percent", "100"));
        long seed = Long.parseLong(settings.getProperty("seed", "0"));
        Predicate<MutationDetails> isDrawn = mutant -> draw(seed, mutant) < percent;
        String lines = settings.getProperty("lines");
        return new Filter(lines == null ? isDrawn : isDrawn.and(isListedIn(Path.of(lines))));
    }

    private static double draw(long seed, MutationDetails mutant) {
        long salt = new SplittableRandom(seed).nextLong();
        return new SplittableRandom(salt ^ mutant.getId().toString().hashCode()).nextDouble(100);
    }

    private static Predicate<MutationDetails> isListedIn(Path file) {
        try {
            Set<String> lines = Set.copyOf(Files.readAllLines(file));
            return mutant -> lines.contains(mutant.getClassName().getPackage().asInternalName() + "/"
                    + mutant.getFilename() + ":" + mutant.getLineNumber());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Feature provides() {
        return Feature.named("selection").withDescription(description()).withOnByDefault(true);
    }

    @Override
    public String description() {
        return "Selects mutants by a seed and by their lines";
    }

    private record Filter(Predicate<MutationDetails> isSelected) implements MutationInterceptor {
        @Override
        public InterceptorType type() {
            return InterceptorType.FILTER;
        }

        @Override
        public void begin(ClassTree mutated) {}

        @Override
        public Collection<MutationDetails> intercept(Collection<MutationDetails> mutants, Mutater mutater) {
            return mutants.stream().filter(isSelected).toList();
        }

        @Override
        public void end() {}
    }
}
