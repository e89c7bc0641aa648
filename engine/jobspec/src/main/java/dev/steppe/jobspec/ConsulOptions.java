package dev.steppe.jobspec;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The fields of a service that only Consul knows.
 *
 * @param allowsTagOverride whether others may change its tags in Consul
 * @param passingWeight in DNS, while its checks pass; likewise {@code warningWeight}
 * @param taggedAddresses such as {@code wan}, each with an optional port
 * @param checkNotes for people, in the order of its checks
 */
public record ConsulOptions(
        boolean allowsTagOverride,
        int passingWeight,
        int warningWeight,
        SortedMap<String, String> taggedAddresses,
        List<String> checkNotes) {
    /** The options of a service that sets none of them. */
    public static final ConsulOptions DEFAULT = new ConsulOptions(false, 1, 1, new TreeMap<>(), List.of());

    /** Takes copies. */
    public ConsulOptions {
        taggedAddresses = Collections.unmodifiableSortedMap(new TreeMap<>(taggedAddresses));
        checkNotes = List.copyOf(checkNotes);
    }

    static ConsulOptions read(ObjectReader service, List<ObjectReader> checks) {
        ObjectReader weights = service.part("Weights");
        return new ConsulOptions(
                service.flag("EnableTagOverride", false),
                Math.max(1, weights.count("Passing", 1)),
                weights.count("Warning", 1),
                service.textMap("TaggedAddresses"),
                checks.stream().map(check -> check.text("Notes", "")).toList());
    }

    /** The same with {@code replacement} applied to each text that may have targets. */
    public ConsulOptions replaced(UnaryOperator<String> replacement) {
        SortedMap<String, String> addresses = new TreeMap<>();
        taggedAddresses.forEach((tag, address) -> addresses.put(tag, replacement.apply(address)));
        return new ConsulOptions(allowsTagOverride, passingWeight, warningWeight, addresses, checkNotes);
    }
}
