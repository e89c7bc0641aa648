package dev.steppe.model.quota;

import dev.steppe.base.Internal;
import dev.steppe.model.placement.Usage;
import java.util.List;
import java.util.Map;

/** Names of devices: {@code type}, {@code vendor/type} or {@code vendor/type/model}. */
@Internal
public final class DeviceNames {
    private DeviceNames() {}

    /** Whether every device that {@code specific} names is also named by {@code general}. */
    public static boolean covers(String general, String specific) {
        int from = general.indexOf('/') < 0 ? specific.indexOf('/') + 1 : 0; // a type follows its vendor
        int end = from + general.length();
        return specific.startsWith(general, from) && (end == specific.length() || specific.charAt(end) == '/');
    }

    /** The thousandths of the devices in {@code usage} that {@code name} covers. */
    public static long thousandthsIn(Usage usage, String name) {
        long sum = 0;
        for (Map.Entry<String, Long> device : usage.devices().entrySet()) {
            sum += covers(name, device.getKey()) ? device.getValue() : 0;
        }
        return sum;
    }

    /** Whether a device that {@code request} asks for may be one that {@code name} covers. */
    static boolean mayCount(Usage request, String name) {
        return request.devices().keySet().stream().anyMatch(device -> covers(name, device) || covers(device, name));
    }

    static boolean isValid(String name) {
        return !List.of(name.split("/", 3)).contains("");
    }
}
