package dev.steppe.model.job.need;

import dev.steppe.base.Required;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import java.util.List;

/**
 * A request of a task for devices ({@code engine/docs/reference/feasibility.md#choice-of-devices}).
 *
 * @param name {@code type}, {@code vendor/type} or {@code vendor/type/name}; omitted parts match anything
 * @param count whole instances, 1 and up; 0 only if {@code thousandths} is not 0
 * @param thousandths 1..999 = a fraction of one instance, shared with other tasks (an extension to the job file); else
 *     0
 */
public record DeviceAsk(
        String name, int count, int thousandths, List<Constraint> constraints, List<Affinity> affinities) {
    /** Takes ordered copies. */
    public DeviceAsk {
        Required.value("DeviceAsk.name", name);
        constraints = Required.list("DeviceAsk.constraints", constraints);
        affinities = Required.list("DeviceAsk.affinities", affinities);
    }
}
