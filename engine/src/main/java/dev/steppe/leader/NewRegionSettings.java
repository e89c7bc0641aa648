package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.state.StateView;
import java.util.List;

/**
 * Stores the settings with which a new region begins, and which older regions must not get by an upgrade. Owned by the
 * leader agent.
 */
final class NewRegionSettings {
    private final Proposals proposals;
    /** Stays set if this server loses its term and leads again. */
    private boolean isRegionNew;

    private boolean isProposed;

    NewRegionSettings(Proposals proposals) {
        this.proposals = proposals;
    }

    /** This server leads. Called before any request of the term. */
    void lead(StateView view, int level) {
        isRegionNew |= view.level() == 0 && view.nodeCount() == 0 && view.jobCount() == 0;
        isProposed = QueueSettings.OF_REGION.stored(view, "") != null;
        doWork(level);
    }

    /** @param level at which a command that is proposed now will be applied */
    int doWork(int level) {
        if (!isRegionNew || isProposed || !ApplyRule.QUEUE_HAS_SETTINGS.holdsAt(level)) {
            return 0;
        }
        isProposed = true;
        Write unlessSet = QueueSettings.OF_REGION.put("", ReservationConfig.BY_PRIORITY, 0);
        proposals.propose(new Command.WriteKeyValues(List.of(unlessSet)), Proposals.UNANSWERED);
        return 1;
    }
}
