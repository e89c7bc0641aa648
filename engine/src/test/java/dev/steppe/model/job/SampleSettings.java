package dev.steppe.model.job;

import dev.steppe.model.job.Setting.Shown;

/** The settings of a later release, beside a released one. */
public final class SampleSettings {
    public static final SettingSet SET = new SettingSet("sample");

    public static final Setting<Integer> RELEASED = SET.declare(1, "released", SettingType.whole(1, 9), 0)
            .released(Shown.IN_META, "steppe_released")
            .inPlace()
            .since(4, "be released");

    public static final Setting<Integer> WIDTH =
            SET.declare(2, "shape.width", SettingType.whole(1, 9), 0).since(5, "have a width");

    public static final Setting<String> NOTE =
            SET.declare(3, "note", SettingType.TEXT, "").inPlace().since(6, "take notes");

    private SampleSettings() {}
}
