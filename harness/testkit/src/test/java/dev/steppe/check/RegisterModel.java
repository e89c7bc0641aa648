package dev.steppe.check;

import org.jspecify.annotations.Nullable;

/** Registers that hold one number each, initially 0. A read returns the last value written. */
public final class RegisterModel implements SequentialModel<Long, RegisterModel.Operation> {
    /** Every register holds 0 at first. */
    public RegisterModel() {}

    /** An operation on a register. */
    public sealed interface Operation {
        /** The key of the register. */
        long key();

        /** Sets the register to {@code value}. */
        record Write(long key, long value) implements Operation {}

        /** A read that returned {@code value}. Leave out reads without a response: they prove nothing. */
        record Read(long key, long value) implements Operation {}
    }

    @Override
    public Long initial() {
        return 0L;
    }

    @Override
    public long key(Operation operation) {
        return operation.key();
    }

    @Override
    public @Nullable Long step(Long state, Operation operation) {
        if (operation instanceof Operation.Write write) {
            return write.value();
        }
        return state == ((Operation.Read) operation).value() ? state : null;
    }
}
