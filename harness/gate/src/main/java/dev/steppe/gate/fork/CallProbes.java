package dev.steppe.gate.fork;

import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Counts the calls whose cost no bytecode shows. The probes stand in the callers, since most of these methods are
 * native. A counter is named by its metric, a blank, and the calling method. The rules of {@link Probes} apply.
 */
@SuppressWarnings("PatternMatchingInstanceof") // Java 11
public final class CallProbes {
    /** Calls of {@code Thread.sleep} by the threads of the benchmark. */
    public static final String SLEEPS = "jvm.sleeps";
    /** Calls of {@code LockSupport.park} and {@code Object.wait} by the threads of the benchmark. */
    public static final String PARKS = "jvm.parks";
    /** Forces of files. */
    public static final String FORCES = "jvm.forces";
    /** Bytes of {@code System.arraycopy} and {@code Unsafe.copyMemory}. */
    public static final String COPIED = "jvm.copied";

    private static final String LOCK_SUPPORT = "java/util/concurrent/locks/LockSupport";
    private static final String UNSAFE = "jdk/internal/misc/Unsafe";

    private CallProbes() {}

    /** {@code caller}: the method's class and name. */
    static void insert(MethodNode method, String caller) {
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof MethodInsnNode) {
                insert(method.instructions, (MethodInsnNode) instruction, caller);
            }
        }
        method.maxStack += 3;
    }

    private static void insert(InsnList code, MethodInsnNode call, String caller) {
        if (is(call, "java/lang/System", "arraycopy")) {
            code.insertBefore(call, Probes.push(register(COPIED, caller)));
            code.set(call, Probes.call("arraycopy", "(Ljava/lang/Object;ILjava/lang/Object;III)V"));
        } else if (is(call, UNSAFE, "copyMemory")) {
            code.insertBefore(call, new InsnNode(Opcodes.DUP2)); // The last argument is the length.
            code.insertBefore(call, Probes.push(register(COPIED, caller)));
            code.insertBefore(call, Probes.call("addBytes", "(JI)V"));
        } else if (is(call, "java/io/FileDescriptor", "sync")) {
            code.insertBefore(call, Probes.add(register(FORCES, caller), 1));
        } else if (is(call, "java/lang/Thread", "sleep") || parks(call, caller)) {
            code.insertBefore(call, Probes.push(register(call.name.equals("sleep") ? SLEEPS : PARKS, caller)));
            code.insertBefore(call, Probes.call("addWait", "(I)V"));
        }
    }

    private static boolean parks(MethodInsnNode call, String caller) {
        boolean isPark = call.name.startsWith("park") && (call.owner.equals(LOCK_SUPPORT) || call.owner.equals(UNSAFE));
        return (isPark && !caller.startsWith(LOCK_SUPPORT)) || is(call, "java/lang/Object", "wait");
    }

    private static boolean is(MethodInsnNode call, String owner, String name) {
        return call.name.equals(name) && call.owner.equals(owner);
    }

    static int register(String metric, String caller) {
        return Counters.register(metric.concat(" ").concat(caller));
    }
}
