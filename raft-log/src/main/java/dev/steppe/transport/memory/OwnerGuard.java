package dev.steppe.transport.memory;

import dev.steppe.base.Invariant;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an object is used by one thread only. The first thread that calls {@link #check()} becomes the owner.
 *
 * <p>Access modes: the owner's own check is a plain read of a field that only it can have set to itself; becoming the
 * owner is a compare-and-set. The guard provides no other ordering: handing over an owned object safely is up to the
 * caller.
 */
final class OwnerGuard {
    private static final VarHandle OWNER;

    static {
        try {
            OWNER = MethodHandles.lookup().findVarHandle(OwnerGuard.class, "owner", Thread.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final String what;
    private @Nullable Thread owner;

    /** Guards {@code what}, the name reported when another thread calls. */
    OwnerGuard(String what) {
        this.what = what;
    }

    /** Passes for the owner, makes the first caller the owner, and reports a broken invariant on every other thread. */
    void check() {
        Thread current = Thread.currentThread();
        if (owner != current && !OWNER.compareAndSet(this, null, current)) {
            throw Invariant.broken(what + " is owned by another thread than the calling one", current.getName());
        }
    }
}
