package dev.steppe.model.job;

import dev.steppe.base.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The relation of a job to its parent or children ({@code engine/docs/jobs/jobs.md#periodic-and-parameterized-jobs}).
 *
 * @param periodic schedule of its children; null unless the job is periodic
 * @param parameterized rules for dispatching its children; null unless the job is parameterized
 * @param parentId id of the parent job in the same namespace; empty if none
 * @param dispatched whether it was dispatched from a parameterized job
 */
public record Lineage(
        @Nullable Periodic periodic, @Nullable Parameterized parameterized, String parentId, boolean dispatched) {
    /** Refuses null. */
    public Lineage {
        Required.value("Lineage.parentId", parentId);
    }

    /** Neither parent nor child. */
    public static final Lineage NONE = new Lineage(null, null, "", false);

    /** Whether the job itself never runs, only its children. A job dispatched from a parameterized job runs itself. */
    public boolean isParent() {
        return periodic != null || (parameterized != null && !dispatched);
    }

    /**
     * When children are launched.
     *
     * @param crons expressions of five to seven fields; at least one
     * @param prohibitOverlap whether no child is launched while another runs
     * @param timeZone time zone of the expressions, a name from the time zone database
     */
    public record Periodic(boolean enabled, List<String> crons, boolean prohibitOverlap, String timeZone) {
        /** Takes an ordered copy. */
        public Periodic {
            Required.value("Periodic.timeZone", timeZone);
            crons = Required.list("Periodic.crons", crons);
        }
    }

    /** What a dispatch must and may contain. */
    public record Parameterized(PayloadRule payload, List<String> metaRequired, List<String> metaOptional) {
        /** Takes ordered copies. */
        public Parameterized {
            Required.value("Parameterized.payload", payload);
            metaRequired = Required.list("Parameterized.metaRequired", metaRequired);
            metaOptional = Required.list("Parameterized.metaOptional", metaOptional);
        }
    }

    /** Whether a dispatch has a payload. */
    public enum PayloadRule {
        OPTIONAL,
        REQUIRED,
        FORBIDDEN
    }
}
