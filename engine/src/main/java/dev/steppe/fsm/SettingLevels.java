package dev.steppe.fsm;

import dev.steppe.model.field.Field;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Setting;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.node.Node;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a {@link Setting} in a region below its level, whose servers could not decode it, or would store it without
 * effect. An earlier release may have stored such a job as labels; that job may keep running and may shrink. Stateless,
 * any thread.
 */
final class SettingLevels {
    private SettingLevels() {}

    /** Why {@code spec} cannot replace {@code current} at this level; null if it can. */
    static @Nullable Refusal ofVersion(Job spec, @Nullable JobVersion current, int level) {
        Setting<?> missing = SpecSettings.firstUsedBy(spec, setting -> isAbove(setting, level));
        if (missing != null && current != null && RequestedJob.isWithin(spec, current)) {
            missing = current.stopped()
                    ? SpecSettings.firstUsedBy(spec, setting -> isAbove(setting, level) && guardsStarts(setting))
                    : null;
        }
        return missing == null ? null : refusal(missing.field());
    }

    /** Why a stored parent cannot start this child; null if it can. A dispatch may add settings of the job itself. */
    static @Nullable Refusal ofChild(Job child, int level) {
        Setting<?> missing = SpecSettings.firstUsedBy(
                child,
                setting -> isAbove(setting, level)
                        && (guardsStarts(setting) || setting.set().equals(SpecSettings.JOB)));
        return missing == null ? null : refusal(missing.field());
    }

    /** Why these nodes cannot register; null if they can. */
    static @Nullable Refusal ofNodes(List<Node> nodes, int level) {
        for (Node node : nodes) {
            Field<?> missing = node.settings().fields().firstAbove(level);
            if (missing != null) {
                return refusal(missing);
            }
        }
        return null;
    }

    private static boolean isAbove(Setting<?> setting, int level) {
        return setting.field().level() > level;
    }

    /** Whether the setting is an amount, a limit or a dependency, without which work would start that has to wait. */
    private static boolean guardsStarts(Setting<?> setting) {
        return setting.field().level() == SpecSettings.AMOUNTS.field().level();
    }

    private static Refusal refusal(Field<?> field) {
        return Refusal.of(RefusalCode.LEVEL_TOO_LOW, field.action());
    }
}
