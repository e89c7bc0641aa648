package dev.steppe.model.quota;

import dev.steppe.base.Required;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.NamedAmounts;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The most that the live allocations under a quota may use in one region. Each value is a positive amount,
 * {@link #UNLIMITED} or {@link #NONE_ALLOWED}.
 *
 * @param cpuMhz includes the CPU of reserved cores
 * @param coreCount reserved cores
 * @param memoryMaxMb the sum of memory limits; an allocation without {@code MemoryMaxMB} counts with its memory
 * @param devices whole devices by {@code type}, {@code vendor/type} or {@code vendor/type/model}; a device counts
 *     against every name that matches it
 * @param amounts named amounts of nodes; one that is missing is unlimited
 */
public record QuotaLimit(
        int cpuMhz,
        int coreCount,
        int memoryMb,
        int memoryMaxMb,
        SortedMap<String, Integer> devices,
        NamedAmounts amounts) {
    /** Any amount may be used. */
    public static final int UNLIMITED = 0;

    /** Nothing may be used. */
    public static final int NONE_ALLOWED = -1;

    /** Limits nothing. */
    public static final QuotaLimit NONE = of(UNLIMITED, UNLIMITED);

    /** The most device names in one limit. */
    public static final int DEVICES_MAX = 64;

    /** Throws IllegalArgumentException for a value below -1 or a malformed device name. */
    public QuotaLimit {
        // JSON that an earlier release wrote lacks this.
        amounts = Objects.requireNonNullElse(amounts, NamedAmounts.NONE);
        check("cpu", cpuMhz);
        check("cores", coreCount);
        check("memory", memoryMb);
        check("memory_max", memoryMaxMb);
        devices = Required.map("QuotaLimit.devices", devices);
        if (devices.size() > DEVICES_MAX) {
            throw new IllegalArgumentException("a quota limits at most " + DEVICES_MAX + " devices: " + devices.size());
        }
        devices.forEach((name, count) -> {
            if (!DeviceNames.isValid(name)) {
                throw new IllegalArgumentException(
                        "device \"" + name + "\" must be named as type, vendor/type or vendor/type/model");
            }
            check("device " + name, count);
        });
        if (amounts.size() > AmountRules.NAMES_MAX) {
            throw new IllegalArgumentException("a quota limits at most " + AmountRules.NAMES_MAX + " named amounts");
        }
        for (int i = 0; i < amounts.size(); i++) {
            AmountRules.check(amounts.nameAt(i), amounts.amountAt(i) == NONE_ALLOWED ? 0 : amounts.amountAt(i));
        }
    }

    /** A limit without named amounts. */
    public QuotaLimit(int cpuMhz, int coreCount, int memoryMb, int memoryMaxMb, SortedMap<String, Integer> devices) {
        this(cpuMhz, coreCount, memoryMb, memoryMaxMb, devices, NamedAmounts.NONE);
    }

    /** A copy with a limit for a named amount. */
    public QuotaLimit withAmount(String name, long amount) {
        return new QuotaLimit(
                cpuMhz,
                coreCount,
                memoryMb,
                memoryMaxMb,
                devices,
                amounts.plus(NamedAmounts.of(name, amount - amounts.get(name))));
    }

    /** A limit of CPU and memory only. */
    public static QuotaLimit of(int cpuMhz, int memoryMb) {
        return new QuotaLimit(cpuMhz, UNLIMITED, memoryMb, UNLIMITED, new TreeMap<>());
    }

    /** A copy with a limit for the devices that match {@code name}. */
    public QuotaLimit withDevices(String name, int count) {
        SortedMap<String, Integer> all = new TreeMap<>(devices);
        all.put(name, count);
        return new QuotaLimit(cpuMhz, coreCount, memoryMb, memoryMaxMb, all, amounts);
    }

    private static void check(String dimension, int value) {
        if (value < NONE_ALLOWED) {
            throw new IllegalArgumentException("the limit of " + dimension + " is " + value
                    + "; give an amount, 0 for unlimited, or -1 for none allowed");
        }
    }
}
