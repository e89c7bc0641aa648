package dev.steppe.gate.fork;

import java.util.HashSet;
import java.util.Set;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TryCatchBlockNode;

/**
 * Inserts calls of {@link Counters} into methods. No probe has a branch or a local variable, so the methods' stack map
 * frames stay valid. The agent runs this code while the JDK loads its classes: it has no lambda and no {@code +} on
 * strings, since linking those would load further classes.
 */
@SuppressWarnings("PatternMatchingInstanceof") // Java 11
final class Probes {
    private static final String COUNTERS = "dev/steppe/gate/fork/Counters";
    private static final String STUB_END = "_jmhStub";

    private Probes() {}

    /** Whether JMH has generated this class to call a benchmark and its fixtures. */
    static boolean isHarness(String className) {
        return className.endsWith("_jmhTest");
    }

    /** Counts the instructions of each basic block at once, also those that an exception then skips. */
    static void countBytecodes(MethodNode method, int counter, boolean isInJdk) {
        Set<LabelNode> handlers = new HashSet<>();
        for (TryCatchBlockNode block : method.tryCatchBlocks) {
            handlers.add(block.handler);
        }
        Set<LabelNode> targets = jumpTargets(method);
        targets.addAll(handlers);
        AbstractInsnNode first = null;
        boolean isHandler = false;
        int length = 0;
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction.getOpcode() >= 0) {
                first = first == null ? instruction : first;
                length++;
            }
            if (isHandler && !isInJdk && isCall(instruction)) {
                // The handler's probe comes last. Until then, the method that threw would pass for the caller.
                method.instructions.insertBefore(instruction, add("addOutsideJdk", counter, 0));
            }
            boolean isEnd = instruction instanceof LabelNode ? targets.contains(instruction) : leaves(instruction);
            if (isEnd && first != null) {
                InsnList probe = add(isInJdk ? "addInJdk" : "addOutsideJdk", counter, length);
                if (isHandler) {
                    // The handlers of finally and synchronized cover their own beginning. With a call there, the
                    // first compiler refuses the method.
                    method.instructions.insertBefore(instruction, probe);
                } else if (first.getOpcode() == Opcodes.NEW) {
                    // Frames name an object under construction by the label of this instruction.
                    method.instructions.insert(first, probe);
                } else {
                    method.instructions.insertBefore(first, probe);
                }
                first = null;
                length = 0;
            }
            isHandler = isEnd ? handlers.contains(instruction) : isHandler;
        }
        method.maxStack += 2;
    }

    /**
     * Reports when the method begins and returns. Must follow {@link #countBytecodes}, which would count the probes.
     */
    static void markFrame(MethodNode method, int counter) {
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.RETURN) {
                method.instructions.insertBefore(instruction, push(counter));
                method.instructions.insertBefore(instruction, call("leave", "(I)V"));
            }
        }
        method.instructions.insert(call("enter", "(I)V"));
        method.instructions.insert(push(counter));
        method.maxStack += 1;
    }

    /** Counts each call of the method. */
    static void countCalls(MethodNode method, int counter) {
        method.instructions.insert(add(counter, 1));
        method.maxStack += 2;
    }

    /** Whether {@code method} calls a method of this name and class. */
    static boolean calls(MethodNode method, String name, String owner) {
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof MethodInsnNode) {
                MethodInsnNode call = (MethodInsnNode) instruction;
                if (call.name.equals(name) && call.owner.equals(owner)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Marks where a class of JMH calls the user's code. It has a {@code NAME_MODE_jmhStub} for each benchmark method.
     */
    static void markCalls(ClassNode harness) {
        Set<String> operations = new HashSet<>();
        for (MethodNode method : harness.methods) {
            if (method.name.endsWith(STUB_END)) {
                int modeAt = method.name.lastIndexOf('_', method.name.length() - STUB_END.length() - 1);
                operations.add(method.name.substring(0, modeAt));
            }
        }
        for (MethodNode method : harness.methods) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (instruction instanceof MethodInsnNode
                        && ((MethodInsnNode) instruction).owner.endsWith("_jmhType")) {
                    boolean isOperation = operations.contains(((MethodInsnNode) instruction).name);
                    method.instructions.insertBefore(
                            instruction, call(isOperation ? "beginOperation" : "beginFixture", "()V"));
                    method.instructions.insert(instruction, call(isOperation ? "endOperation" : "endFixture", "()V"));
                }
            }
        }
    }

    private static Set<LabelNode> jumpTargets(MethodNode method) {
        Set<LabelNode> targets = new HashSet<>();
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof JumpInsnNode) {
                targets.add(((JumpInsnNode) instruction).label);
            } else if (instruction instanceof TableSwitchInsnNode) {
                targets.add(((TableSwitchInsnNode) instruction).dflt);
                targets.addAll(((TableSwitchInsnNode) instruction).labels);
            } else if (instruction instanceof LookupSwitchInsnNode) {
                targets.add(((LookupSwitchInsnNode) instruction).dflt);
                targets.addAll(((LookupSwitchInsnNode) instruction).labels);
            }
        }
        return targets;
    }

    private static boolean isCall(AbstractInsnNode instruction) {
        return instruction.getOpcode() >= Opcodes.INVOKEVIRTUAL && instruction.getOpcode() <= Opcodes.INVOKEDYNAMIC;
    }

    /** Whether execution may continue elsewhere than at the next instruction. */
    private static boolean leaves(AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        return instruction instanceof JumpInsnNode
                || (opcode >= Opcodes.RET && opcode <= Opcodes.RETURN)
                || opcode == Opcodes.ATHROW;
    }

    static InsnList add(int counter, int amount) {
        return add("add", counter, amount);
    }

    private static InsnList add(String adder, int counter, int amount) {
        InsnList probe = new InsnList();
        probe.add(push(counter));
        probe.add(push(amount));
        probe.add(call(adder, "(II)V"));
        return probe;
    }

    static AbstractInsnNode push(int number) {
        return number <= Short.MAX_VALUE ? new IntInsnNode(Opcodes.SIPUSH, number) : new LdcInsnNode(number);
    }

    static MethodInsnNode call(String name, String descriptor) {
        return new MethodInsnNode(Opcodes.INVOKESTATIC, COUNTERS, name, descriptor, false);
    }
}
