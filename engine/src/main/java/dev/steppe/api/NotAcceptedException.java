package dev.steppe.api;

/**
 * Thrown by {@link EngineAnswer#orElseThrow()}. After {@link EngineAnswer.Unknown} the request may have been applied.
 */
public final class NotAcceptedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final transient EngineAnswer answer;

    NotAcceptedException(EngineAnswer answer) {
        super(messageOf(answer));
        this.answer = answer;
    }

    private static String messageOf(EngineAnswer answer) {
        if (answer instanceof EngineAnswer.Refused refused) {
            return "the request was refused (" + refused.code() + "): " + refused.sentence();
        }
        return answer instanceof EngineAnswer.Unknown unknown
                ? "the request may or may not have been applied: " + unknown.sentence()
                : "the request was not taken, as the engine is busy or has no leader: send it again";
    }

    /** {@code Refused}, {@code Busy} or {@code Unknown}. Java's serialization keeps only the message. */
    public EngineAnswer answer() {
        return answer;
    }
}
