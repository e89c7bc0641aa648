package dev.steppe.feasible;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A unit of device attributes ({@code engine/docs/reference/feasibility.md#devices}). Only values of the same quantity
 * can be compared.
 *
 * @param measures the quantity
 * @param factor its size in the smallest unit of that quantity
 */
record DeviceUnit(Quantity measures, BigDecimal factor) {
    /** The unit of a plain number. */
    static final DeviceUnit NONE = new DeviceUnit(Quantity.COUNT, BigDecimal.ONE);

    private static final Map<String, DeviceUnit> BY_NAME = all(); // look-up only, never iterated

    enum Quantity {
        COUNT,
        BYTES,
        BYTES_PER_SECOND,
        HERTZ,
        MILLIWATTS
    }

    /** The names of all units. */
    static Set<String> names() {
        return new TreeSet<>(BY_NAME.keySet());
    }

    /** The unit with this name; null if there is none. */
    static @Nullable DeviceUnit of(String name) {
        return BY_NAME.get(name);
    }

    private static Map<String, DeviceUnit> all() {
        Map<String, DeviceUnit> units = new HashMap<>();
        bytes(units, "B", BigDecimal.ONE);
        String prefixes = "kMGTPE";
        for (int i = 0; i < prefixes.length(); i++) {
            String prefix = prefixes.substring(i, i + 1);
            BigDecimal decimal = BigDecimal.TEN.pow(3 * (i + 1));
            bytes(units, prefix + "B", decimal);
            bytes(units, (i == 0 ? "K" : prefix) + "iB", BigDecimal.valueOf(1L << (10 * (i + 1))));
        }
        bytes(units, "KB", BigDecimal.valueOf(1_000));
        units.put("Hz", new DeviceUnit(Quantity.HERTZ, BigDecimal.ONE));
        units.put("MHz", new DeviceUnit(Quantity.HERTZ, BigDecimal.TEN.pow(6)));
        units.put("GHz", new DeviceUnit(Quantity.HERTZ, BigDecimal.TEN.pow(9)));
        String[] watts = {"mW", "W", "kW", "MW", "GW"};
        for (int i = 0; i < watts.length; i++) {
            units.put(watts[i], new DeviceUnit(Quantity.MILLIWATTS, BigDecimal.TEN.pow(3 * i)));
        }
        return units;
    }

    private static void bytes(Map<String, DeviceUnit> units, String name, BigDecimal factor) {
        units.put(name, new DeviceUnit(Quantity.BYTES, factor));
        units.put(name + "/s", new DeviceUnit(Quantity.BYTES_PER_SECOND, factor));
    }
}
