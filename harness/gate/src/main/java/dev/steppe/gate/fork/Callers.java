package dev.steppe.gate.fork;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Attributes the bytecodes of the JDK's methods to their nearest caller outside the JDK.
 *
 * <p>Each thread has a stack with the numbers of its running methods outside the JDK. An exception leaves methods on
 * that stack, and methods that began before the counting are missing. The next probe of a method corrects both.
 *
 * <p>The probes allocate nothing, since allocation is measured, and use no instrumented class. All threads share the
 * table without a lock, so a race may lose an amount: the table only names callers, and no metric comes from it. Beyond
 * the fixed sizes, work has no caller.
 */
final class Callers {
    private static final int THREADS_MAX = 64;
    /** A deeper stack keeps its innermost methods. A power of two. */
    private static final int DEPTH_MAX = 256;

    private static final int TABLE_BITS = 15;
    private static final int TABLE_STEPS_MAX = 32;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final Stack[] stacks = new Stack[THREADS_MAX];
    /** The method in the upper half, and the caller plus 1 in the lower half; 0 if the slot is free. */
    private final long[] keys = new long[1 << TABLE_BITS];

    private final long[] amounts = new long[keys.length];
    private volatile boolean isFull;

    /** A ring; only its thread uses the methods. */
    private static final class Stack {
        final int[] methods = new int[DEPTH_MAX];
        volatile @Nullable Thread thread;
        int top;
        int methodCount;

        void push(int method) {
            top = (top + 1) & (DEPTH_MAX - 1);
            methods[top] = method;
            methodCount = Math.min(DEPTH_MAX, methodCount + 1);
        }

        void pop(int count) {
            top = (top - count) & (DEPTH_MAX - 1);
            methodCount -= count;
        }

        /** Drops the methods above the innermost call of {@code method}; false if there is no such call. */
        boolean unwindTo(int method) {
            for (int depth = 0; depth < methodCount; depth++) {
                if (methods[(top - depth) & (DEPTH_MAX - 1)] == method) {
                    pop(depth);
                    return true;
                }
            }
            return false;
        }
    }

    Callers() {
        for (int i = 0; i < stacks.length; i++) {
            stacks[i] = new Stack();
        }
    }

    /** A method outside the JDK begins. */
    void enter(int method) {
        Stack stack = currentStack();
        if (stack != null) {
            stack.push(method);
        }
    }

    /** A method outside the JDK executes a block. */
    void run(int method) {
        Stack stack = currentStack();
        if (stack != null && !stack.unwindTo(method)) {
            stack.push(method);
        }
    }

    /** A method outside the JDK returns. */
    void leave(int method) {
        Stack stack = currentStack();
        if (stack != null && stack.unwindTo(method)) {
            stack.pop(1);
        }
    }

    /** A method of the JDK executes {@code amount} bytecodes. */
    void attribute(int method, long amount) {
        Stack stack = currentStack();
        if (stack == null || stack.methodCount == 0) {
            return;
        }
        long key = ((long) method << Integer.SIZE) | (stack.methods[stack.top] + 1L);
        int first = (int) ((key * GOLDEN_RATIO) >>> (Long.SIZE - TABLE_BITS));
        for (int step = 0; step < TABLE_STEPS_MAX; step++) {
            int slot = (first + step) & (keys.length - 1);
            if (keys[slot] == key || keys[slot] == 0) {
                keys[slot] = key;
                amounts[slot] += amount;
                return;
            }
        }
    }

    /** Moves the amounts to {@code counts}, each under both {@code names}, and forgets the threads. */
    void drain(String[] names, Map<String, Long> counts) {
        for (int slot = 0; slot < keys.length; slot++) {
            long key = keys[slot];
            if (key != 0) {
                String name = names[(int) (key >>> Integer.SIZE)]
                        .concat(Counters.CALLED_FROM)
                        .concat(names[(int) key - 1]);
                counts.put(name, amounts[slot] + counts.getOrDefault(name, 0L));
                keys[slot] = 0;
                amounts[slot] = 0;
            }
        }
        for (Stack stack : stacks) {
            stack.thread = null;
        }
        isFull = false;
    }

    @SuppressWarnings("ReferenceEquality") // A subclass of Thread may have an instrumented equals.
    private @Nullable Stack currentStack() {
        Thread current = Thread.currentThread();
        for (Stack stack : stacks) {
            if (stack.thread == current) {
                return stack;
            }
        }
        return isFull ? null : claimStack(current);
    }

    private synchronized @Nullable Stack claimStack(Thread current) {
        for (Stack stack : stacks) {
            Thread owner = stack.thread;
            if (owner == null || !owner.isAlive()) {
                stack.methodCount = 0;
                stack.thread = current;
                return stack;
            }
        }
        isFull = true;
        return null;
    }
}
