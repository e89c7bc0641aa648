package dev.steppe.feasible;

import java.lang.ref.WeakReference;
import java.util.function.Supplier;

/**
 * A predicate whose prepared form is far larger than its text: a pattern of 20 characters can compile to 20 KB.
 * Planners, the queue and apply each cache the predicates of a thousand jobs, and no budget counts these. So the
 * garbage collector may drop the prepared form, which is then made again. Soft references would fill a small heap and
 * keep its collector busy. Any thread; a race only prepares it twice.
 */
final class WeakPredicate implements ValuePredicate {
    private final Supplier<ValuePredicate> preparation;
    private volatile WeakReference<ValuePredicate> prepared = new WeakReference<>(null);

    WeakPredicate(Supplier<ValuePredicate> preparation) {
        this.preparation = preparation;
    }

    @Override
    public boolean accepts(String left) {
        ValuePredicate predicate = prepared.get();
        if (predicate == null) {
            predicate = preparation.get();
            prepared = new WeakReference<>(predicate);
        }
        return predicate.accepts(left);
    }

    /** Drops the prepared form, as the garbage collector may. */
    void drop() {
        prepared.clear();
    }
}
