package dev.steppe.fsm;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * The only way from apply to the {@link JobPolicy}. Below {@link ApplyRule#LEADERS_DECIDE} apply decides which jobs are
 * admitted, so the log has commands that it must refuse again in every replay. From that level on each method returns
 * null. Owned by the apply agent.
 */
final class LegacyAdmission {
    private final JobPolicy policy = new JobPolicy();

    @Nullable
    Refusal check(Submission item, StateReads state) {
        return state.follows(ApplyRule.LEADERS_DECIDE) ? null : policy.check(item, state);
    }

    @Nullable
    Refusal check(ChildRequest item, long index, StateReads state) {
        return state.follows(ApplyRule.LEADERS_DECIDE) ? null : policy.check(item, index, state);
    }

    /** Checks a command that has no items. */
    @Nullable
    Refusal check(Command command, StateReads state) {
        return state.follows(ApplyRule.LEADERS_DECIDE) ? null : policy.check(command, state);
    }
}
