package dev.steppe.leader;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.Opaque;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the settings with which a new region begins, and which older regions must not get by an upgrade, unless this
 * server's configuration names them. Owned by the leader agent.
 */
final class NewRegionSettings {
    private final Proposals proposals;
    private @Nullable ReservationConfig presetReservation;
    private @Nullable QueuePolicy presetPolicy;
    private @Nullable TimeLimitPolicy presetTimeLimits;
    /**
     * Whether the defaults of a new region are still to be stored. Outlasts a term, and is cleared once reservation
     * settings are stored: a snapshot of an older region may be restored later.
     */
    private boolean areDefaultsDue;

    private boolean isReservationSettled;
    private boolean isPolicySettled;
    private boolean areTimeLimitsSettled;
    private boolean hasTemplates;
    /**
     * Whether the row for strict templates is still to be stored. Cleared once it is: a snapshot of an older region may
     * be restored later.
     */
    private boolean isStrictDue;

    private boolean isStrictProposed;

    NewRegionSettings(Proposals proposals) {
        this.proposals = proposals;
    }

    void preset(ReservationConfig config) {
        presetReservation = config;
    }

    void preset(QueuePolicy policy) {
        presetPolicy = policy;
    }

    void preset(TimeLimitPolicy policy) {
        presetTimeLimits = policy;
    }

    /** Lets a new region begin with strict templates, since this server reads variables for templates. */
    void presetStrictTemplates() {
        hasTemplates = true;
    }

    /** This server leads. Called before any request of the term. */
    void lead(StateView view, int level) {
        boolean isNew = view.level() == 0 && view.nodeCount() == 0 && view.jobCount() == 0;
        isStrictDue |= isNew && hasTemplates;
        isStrictProposed = false;
        areDefaultsDue |= isNew;
        isReservationSettled = QueueSettings.OF_REGION.stored(view, "") != null;
        isPolicySettled = QueueSettings.POLICY.stored(view, "") != null;
        areTimeLimitsSettled = TimeLimitSettings.OF_REGION.stored(view, "") != null;
        doWork(view, level);
    }

    /**
     * Proposes the settings that are due.
     *
     * @param level at which a command that is proposed now will be applied
     */
    int doWork(StateView view, int level) {
        areDefaultsDue = areDefaultsDue && QueueSettings.OF_REGION.stored(view, "") == null;
        return proposeQueueSettings(level)
                + proposeTimeLimits(level)
                + (isStrictDue ? proposeStrictTemplates(view, level) : 0);
    }

    private int proposeTimeLimits(int level) {
        if (areTimeLimitsSettled || presetTimeLimits == null || !ApplyRule.POOLS_LIMIT_TIME.holdsAt(level)) {
            return 0;
        }
        areTimeLimitsSettled = true;
        proposals.proposeRepeatedly(
                new Command.WriteKeyValues(List.of(TimeLimitSettings.OF_REGION.put("", presetTimeLimits, 0))));
        return 1;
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

    private int proposeQueueSettings(int level) {
        Write reservation = null;
        Write policy = null;
        // A region that begins below the level of policies gets none by its upgrade.
        boolean begins = false;
        if (!isReservationSettled && ApplyRule.QUEUE_HAS_SETTINGS.holdsAt(level)) {
            isReservationSettled = true;
            begins = areDefaultsDue;
            reservation = unlessSet(QueueSettings.OF_REGION, presetReservation, begins, ReservationConfig.DEFAULT);
        }
        if (!isPolicySettled && ApplyRule.QUEUE_HAS_A_POLICY.holdsAt(level)) {
            isPolicySettled = true;
            policy = unlessSet(QueueSettings.POLICY, presetPolicy, begins, QueuePolicy.DEFAULT);
        }
        if (reservation == null && policy == null) {
            return 0;
        }
        proposals.proposeRepeatedly(new Command.WriteKeyValues(
                Stream.of(reservation, policy).filter(Objects::nonNull).toList()));
        return 1;
    }

    /** The write that stores a setting unless it is set already; null if an older region has no preset for it. */
    private static <V> @Nullable Write unlessSet(
            KeyValueTable<String, V> table, @Nullable V preset, boolean isNew, V ofNewRegion) {
        return preset == null && !isNew ? null : table.put("", Objects.requireNonNullElse(preset, ofNewRegion), 0);
    }
}
