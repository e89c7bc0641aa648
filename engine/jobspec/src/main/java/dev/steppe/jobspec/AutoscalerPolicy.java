package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.TaskGroup;
import java.util.Map;
import java.util.Set;

/**
 * The part of a group's {@code scaling} block that only autoscalers interpret.
 *
 * @param json the {@code policy} block as a JSON object with sorted fields; empty if there is none
 */
public record AutoscalerPolicy(String type, String json) {
    private static final String HORIZONTAL = "horizontal";

    /** The policy of {@code group}, with defaults for what is absent or unreadable. */
    public static AutoscalerPolicy of(TaskGroup group) {
        Map<String, Json> block;
        try {
            block = KeptFields.part(KeptFields.together(group.opaque(), group.loose(), Set.of()), "Scaling", Set.of());
        } catch (OperatingFault unreadable) {
            block = Map.of(); // GroupSettingsReader reports it.
        }
        return new AutoscalerPolicy(
                block.get("Type") instanceof Json.Text type && !type.isEmpty() ? type.value() : HORIZONTAL,
                block.get("Policy") instanceof Json.Obj policy ? JsonText.compact(policy.fields()) : "");
    }
}
