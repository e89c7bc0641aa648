package dev.steppe.verify;

import dev.steppe.model.placement.Plan;
import dev.steppe.state.VerifyView;

/** Verifies plans; {@link PlanVerifier} is the implementation. */
@FunctionalInterface
public interface Verifier {
    /** The parts of {@code plan} that are valid in {@code view} at log time {@code nowMs}. */
    PlanVerdict verify(Plan plan, VerifyView view, long nowMs);
}
