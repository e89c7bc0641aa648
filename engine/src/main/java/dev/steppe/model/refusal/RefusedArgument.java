package dev.steppe.model.refusal;

import dev.steppe.base.Internal;

/** Carries a refusal out of planning, whose direct callers are promised an {@link IllegalArgumentException}. */
@Internal
public final class RefusedArgument extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final RefusalCode code;

    /** An exception with the message and the code of {@code refusal}. */
    public RefusedArgument(Refusal refusal) {
        super(refusal.message());
        code = refusal.code();
    }

    /** See {@link Refusal#of}. */
    public static RefusedArgument of(RefusalCode code, Object... values) {
        return new RefusedArgument(Refusal.of(code, values));
    }

    public RefusalCode code() {
        return code;
    }
}
