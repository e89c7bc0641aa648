package dev.steppe.pit;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pitest.boot.HotSwapAgent;
import org.pitest.classinfo.ClassName;
import org.pitest.mutationtest.engine.Mutant;
import org.pitest.mutationtest.environment.EnvironmentResetPlugin;
import org.pitest.mutationtest.environment.ResetEnvironment;
import org.pitest.mutationtest.execute.CatchNewClassLoadersTransformer;

/** Knows which mutant PIT has put into this JVM, and takes it out before the next mutant goes in. */
public final class ActiveMutant implements EnvironmentResetPlugin {
    private static volatile @Nullable Mutant active;

    @Override
    public ResetEnvironment make() {
        return ActiveMutant::replaceBy;
    }

    /**
     * The JVM refuses to redefine some records a second time. The exception then ends this JVM before the next mutant
     * has begun, and PIT goes on in a new JVM.
     */
    private static void replaceBy(Mutant next) {
        Mutant former = active;
        if (former != null) {
            define(former, originalBytes(former));
        }
        active = next;
    }

    /**
     * Whether a test that has just failed fails without the mutant too, by chance or by what an earlier mutant left in
     * a static field. While PIT measures coverage there is no mutant, and a failure stands.
     */
    static boolean failsAnyway(BooleanSupplier fails) {
        Mutant mutant = active;
        if (mutant == null) {
            return false;
        }
        try {
            define(mutant, originalBytes(mutant));
        } catch (UnsupportedOperationException e) {
            return false; // Such a record; the test passed while PIT measured coverage.
        }
        boolean isFailing = fails.getAsBoolean();
        if (isFailing) {
            define(mutant, mutant.getBytes());
        }
        return isFailing;
    }

    private static ClassName classOf(Mutant mutant) {
        return mutant.getDetails().getClassName();
    }

    private static byte[] originalBytes(Mutant mutant) {
        String resource = classOf(mutant).asInternalName() + ".class";
        try (InputStream bytes = ClassLoader.getSystemResourceAsStream(resource)) {
            return Objects.requireNonNull(bytes, resource).readAllBytes();
        } catch (IOException e) {
            throw new IllegalStateException(resource, e);
        }
    }

    private static void define(Mutant mutant, byte[] bytes) {
        String name = classOf(mutant).asJavaName();
        // PIT's transformer would put the mutant's bytes back.
        CatchNewClassLoadersTransformer.setMutant(classOf(mutant).asInternalName(), bytes);
        try {
            if (!HotSwapAgent.hotSwap(Class.forName(name, false, ClassLoader.getSystemClassLoader()), bytes)) {
                throw new IllegalStateException(name + " could not be redefined");
            }
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(name, e);
        }
    }

    @Override
    public String description() {
        return "Restores the class of the former mutant";
    }
}
