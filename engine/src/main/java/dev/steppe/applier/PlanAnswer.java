package dev.steppe.applier;

/** The outcome of one plan; every submitted plan gets exactly one. */
public sealed interface PlanAnswer {
    /** The whole plan is committed by entry {@code index}. */
    record Committed(long index, int placedCount) implements PlanAnswer {}

    /**
     * A part of the plan is committed by entry {@code index}. Plan again on a view that contains it.
     *
     * @param refusedCount refused rows
     * @param reason why the first of them was refused
     */
    record Partial(long index, int placedCount, int refusedCount, String reason) implements PlanAnswer {}

    /**
     * Nothing of the plan is committed. Plan again on a view at or above {@code refreshIndex}, which contains the
     * conflicting changes.
     */
    record Refused(long refreshIndex, String reason) implements PlanAnswer {}

    /**
     * The term ended, or the log did not accept the entry: the plan may or may not be committed. The state shows which.
     */
    record Unknown() implements PlanAnswer {}
}
