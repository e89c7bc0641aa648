package dev.steppe.gate.fork;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/** Chooses the classes and methods that get {@link Probes}: those of the program, its libraries and the JDK. */
public final class CountingTransformer implements ClassFileTransformer {
    /** Beginnings of the names of classes that are not counted. */
    private static final String[] UNCOUNTED = {
        // The measuring code, and what it calls for each count.
        "dev/steppe/gate/fork/",
        "org/openjdk/jmh/",
        "sun/instrument/",
        "java/util/concurrent/atomic/AtomicLong;",
        "java/lang/Thread;",
        // The JVM replaces methods of these by machine code, some only once the caller is compiled.
        "java/lang/Object;",
        "java/lang/Math;",
        "java/lang/StrictMath;",
        "java/lang/ref/",
        "java/nio/Buffer;",
        "java/util/zip/CRC32C;",
        "jdk/internal/misc/Unsafe;",
        "jdk/internal/util/Preconditions;",
        // These link call sites and switch threads.
        "java/lang/invoke/",
        "java/lang/VirtualThread",
        "jdk/internal/classfile/",
        "jdk/internal/org/objectweb/",
        "jdk/internal/vm/"
    };

    private static final String[] JDK = {"java/", "javax/", "jdk/", "sun/", "com/sun/"};

    /** Further methods that the first compiler replaces. */
    private static final Set<String> INTRINSICS = Set.of(
            "java/lang/StringUTF16.getChar",
            "java/lang/StringUTF16.putChar",
            "java/lang/Float.float16ToFloat",
            "java/lang/Float.floatToFloat16",
            "jdk/internal/util/ArraysSupport.vectorizedMismatch");

    /** Their methods {@code force} call {@code fsync}, {@code fdatasync} or {@code msync}. */
    private static final String[] FORCING = {
        "sun/nio/ch/FileChannelImpl;", "sun/nio/ch/SimpleAsynchronousFileChannelImpl;", "java/nio/MappedByteBuffer;"
    };

    private final ClassLoader ownLoader = CountingTransformer.class.getClassLoader();
    private final boolean countsForces;

    private CountingTransformer(boolean countsForces) {
        this.countsForces = countsForces;
    }

    /** Instruments the classes that are loaded, and all later ones. */
    public static void install(Instrumentation instrumentation, boolean countsForces)
            throws UnmodifiableClassException {
        CountingTransformer transformer = new CountingTransformer(countsForces);
        // Loads what the transformer needs, since it cannot transform a class that it is waiting for.
        transformer.rehearse();
        instrumentation.addTransformer(transformer, true);
        List<Class<?>> loaded = new ArrayList<>();
        for (Class<?> type : instrumentation.getAllLoadedClasses()) {
            if (instrumentation.isModifiableClass(type)
                    && transformer.isChosen(
                            type.getClassLoader(), type.getName().replace('.', '/'))) {
                loaded.add(type);
            }
        }
        instrumentation.retransformClasses(loaded.toArray(new Class<?>[0]));
    }

    private void rehearse() {
        try {
            ClassReader sample = new ClassReader(ArrayList.class.getName());
            isChosen(null, sample.getClassName());
            instrument(sample, new HashSet<>());
            CallProbes.register(CallProbes.FORCES, sample.getClassName());
        } catch (IOException | RuntimeException fault) {
            Counters.fail("the classes of this Java cannot be instrumented (" + fault + ")");
        }
    }

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> redefined,
            @Nullable ProtectionDomain domain,
            byte[] code) {
        if (name == null || !isChosen(loader, name)) {
            return null;
        }
        try {
            return instrument(new ClassReader(code), new HashSet<>());
        } catch (RuntimeException fault) {
            Counters.fail(name + " cannot be instrumented (" + fault + ")");
            return null;
        }
    }

    @SuppressWarnings("ReferenceEquality") // A class loader is its identity.
    private boolean isChosen(@Nullable ClassLoader loader, String name) {
        if (countsForces) {
            return isAmong(FORCING, name);
        }
        return loader != ownLoader && (Probes.isHarness(name) || !isAmong(UNCOUNTED, name));
    }

    /** A beginning that ends with a semicolon is a whole name. */
    private static boolean isAmong(String[] beginnings, String name) {
        String ended = name.concat(";");
        for (String beginning : beginnings) {
            if (ended.startsWith(beginning)) {
                return true;
            }
        }
        return false;
    }

    /** {@code tooLarge}: names and descriptors of methods that have no room for probes. */
    private byte[] instrument(ClassReader reader, Set<String> tooLarge) {
        ClassNode type = new ClassNode();
        reader.accept(type, 0);
        if (Probes.isHarness(type.name)) {
            Probes.markCalls(type);
        } else {
            for (MethodNode method : type.methods) {
                if (method.instructions.size() > 0 && !tooLarge.contains(method.name.concat(method.desc))) {
                    instrument(type, method);
                }
            }
        }
        try {
            ClassWriter writer = new ClassWriter(reader, 0);
            type.accept(writer);
            return writer.toByteArray();
        } catch (MethodTooLargeException full) {
            if (!tooLarge.add(full.getMethodName().concat(full.getDescriptor()))) {
                throw full;
            }
            return instrument(reader, tooLarge);
        }
    }

    private void instrument(ClassNode type, MethodNode method) {
        String name = type.name.concat(".").concat(method.name);
        if (!countsForces && !INTRINSICS.contains(name)) {
            int counter = Counters.register(name);
            boolean isInJdk = isAmong(JDK, type.name);
            Probes.countBytecodes(method, counter, isInJdk);
            if (!isInJdk) {
                Probes.markFrame(method, counter);
            }
            CallProbes.insert(method, name);
        }
        if (method.name.equals("force") && isAmong(FORCING, type.name) && !Probes.calls(method, "force", type.name)) {
            Probes.countCalls(method, CallProbes.register(CallProbes.FORCES, name));
        }
    }
}
