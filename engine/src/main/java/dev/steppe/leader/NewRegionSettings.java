package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the settings with which a new region begins, and which older regions must not get by an upgrade, unless this
 * server's configuration names them. Owned by the leader agent.
 */
final class NewRegionSettings {
    private final Proposals proposals;
    /** Null = the region stays without a setting. Kept if this server loses its term and leads again. */
    private @Nullable ReservationConfig reservation;

    private boolean isProposed;

    NewRegionSettings(Proposals proposals) {
        this.proposals = proposals;
    }

    void preset(ReservationConfig config) {
        reservation = config;
    }

    /** This server leads. Called before any request of the term. */
    void lead(StateView view, int level) {
        if (reservation == null && view.level() == 0 && view.nodeCount() == 0 && view.jobCount() == 0) {
            reservation = ReservationConfig.BY_PRIORITY;
        }
        isProposed = QueueSettings.OF_REGION.stored(view, "") != null;
        doWork(level);
    }

    /** @param level at which a command that is proposed now will be applied */
    int doWork(int level) {
        if (reservation == null || isProposed || !ApplyRule.QUEUE_HAS_SETTINGS.holdsAt(level)) {
            return 0;
        }
        isProposed = true;
        Write unlessSet = QueueSettings.OF_REGION.put("", reservation, 0);
        proposals.proposeRepeatedly(new Command.WriteKeyValues(List.of(unlessSet)));
        return 1;
    }
}
