package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Opaque;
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
    private boolean hasTemplates;
    /** Ends when the row is stored: a snapshot of an older region may be restored later. */
    private boolean isStrictDue;

    private boolean isStrictProposed;

    NewRegionSettings(Proposals proposals) {
        this.proposals = proposals;
    }

    void preset(ReservationConfig config) {
        reservation = config;
    }

    /** The server reads variables for templates. */
    void presetStrictTemplates() {
        hasTemplates = true;
    }

    /** This server leads. Called before any request of the term. */
    void lead(StateView view, int level) {
        boolean isNew = view.level() == 0 && view.nodeCount() == 0 && view.jobCount() == 0;
        isStrictDue |= isNew && hasTemplates;
        isStrictProposed = false;
        if (reservation == null && isNew) {
            reservation = ReservationConfig.BY_PRIORITY;
        }
        isProposed = QueueSettings.OF_REGION.stored(view, "") != null;
        doWork(view, level);
    }

    /** @param level at which a command that is proposed now will be applied */
    int doWork(StateView view, int level) {
        return proposeReservation(level) + (isStrictDue ? proposeStrictTemplates(view, level) : 0);
    }

    private int proposeStrictTemplates(StateView view, int level) {
        isStrictDue = Tables.STRICT_TEMPLATES.stored(view, "") == null;
        if (!isStrictDue || isStrictProposed || !ApplyRule.KEEPS_ACLS.holdsAt(level)) {
            return 0;
        }
        isStrictProposed = true;
        proposals.proposeRepeatedly(
                new Command.WriteKeyValues(List.of(Tables.STRICT_TEMPLATES.put("", Opaque.NONE, 0))));
        return 1;
    }

    private int proposeReservation(int level) {
        if (reservation == null || isProposed || !ApplyRule.QUEUE_HAS_SETTINGS.holdsAt(level)) {
            return 0;
        }
        isProposed = true;
        Write unlessSet = QueueSettings.OF_REGION.put("", reservation, 0);
        proposals.proposeRepeatedly(new Command.WriteKeyValues(List.of(unlessSet)));
        return 1;
    }
}
