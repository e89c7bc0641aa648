package dev.steppe.model.quota;

import dev.steppe.base.Internal;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one plan may still take from an account: a quota, or a limit of the region. Planners, the queue and apply decide
 * by this one rule: a plan may not raise any usage above its limit. A usage that is above its limit already may be
 * kept, so that allocations can be replaced. Used by one thread.
 */
@Internal
public final class QuotaBudget {
    private final String quota;
    private final QuotaLimit limit;
    private Usage before;
    private Usage used;
    private boolean yieldsLost;
    private Usage claimed = Usage.NONE;
    /** The usage without {@link #claimed} when the plan began. */
    private Usage live = Usage.NONE;

    /** The limited resources, in the order in which they are checked. */
    private enum Dimension {
        CORES,
        CPU,
        MEMORY,
        UNBOUNDED,
        MEMORY_MAX,
        AMOUNT,
        DEVICE
    }

    /** The budget of a plan that begins with {@code used}. */
    public QuotaBudget(String quota, QuotaLimit limit, Usage used) {
        this.quota = quota;
        this.limit = limit;
        this.used = used;
        before = used;
    }

    /** The name of the quota. */
    public String quota() {
        return quota;
    }

    /** The budget of a plan that begins after others have taken {@code taken}. */
    public QuotaBudget after(Usage taken) {
        return new QuotaBudget(quota, limit, used.plus(taken));
    }

    /**
     * The budget of a job that waits behind other jobs, which have {@code claimed} so much and count on the end of
     * batch work.
     */
    public QuotaBudget behind(Usage claimed, boolean isBatch) {
        QuotaBudget budget = after(claimed);
        budget.yieldsLost = isBatch && !claimed.equals(Usage.NONE);
        budget.claimed = claimed;
        budget.live = used;
        return budget;
    }

    /**
     * Whether the plan may evict to get {@code need}. It may not while the jobs ahead lack the same kind of resource:
     * they count on the end of the victims.
     */
    public boolean mayEvictFor(Usage need) {
        if (claimed.cpuMhz() > left(limit.cpuMhz(), 1, live.cpuMhz(), live.cpuMhz())
                || claimed.memoryMb() > left(limit.memoryMb(), 1, live.memoryMb(), live.memoryMb())
                || claimed.memoryMaxMb() > left(limit.memoryMaxMb(), 1, live.memoryMaxMb(), live.memoryMaxMb())
                || (need.coreCount() != 0
                        && claimed.coreCount() > left(limit.coreCount(), 1, live.coreCount(), live.coreCount()))) {
            return false;
        }
        for (int i = 0; i < need.amounts().size(); i++) {
            String name = need.amounts().nameAt(i);
            long inUse = live.amounts().get(name);
            if (claimed.amounts().get(name) > left(limit.amounts().get(name), 1, inUse, inUse)) {
                return false;
            }
        }
        return need.devices().isEmpty() || mayEvictForDevices(need);
    }

    private boolean mayEvictForDevices(Usage need) {
        for (Map.Entry<String, Integer> device : limit.devices().entrySet()) {
            String name = device.getKey();
            long inUse = DeviceNames.thousandthsIn(live, name);
            if (DeviceNames.mayCount(need, name)
                    && DeviceNames.thousandthsIn(claimed, name)
                            > left(device.getValue(), Usage.WHOLE_DEVICE, inUse, inUse)) {
                return false;
            }
        }
        return true;
    }

    /** Whether both needs include a resource that the account limits. */
    public boolean limitsBoth(Usage first, Usage second) {
        if (limitsBoth(limit.cpuMhz(), first.cpuMhz() + first.coreCount(), second.cpuMhz() + second.coreCount())
                || limitsBoth(limit.coreCount(), first.coreCount(), second.coreCount())
                || limitsBoth(limit.memoryMb(), first.memoryMb(), second.memoryMb())
                || limitsBoth(limit.memoryMaxMb(), first.memoryMaxMb(), second.memoryMaxMb())) {
            return true;
        }
        for (int i = 0; i < first.amounts().size(); i++) {
            String name = first.amounts().nameAt(i);
            if (limitsBoth(
                    limit.amounts().get(name),
                    first.amounts().amountAt(i),
                    second.amounts().get(name))) {
                return true;
            }
        }
        return limit.devices().entrySet().stream()
                .anyMatch(device -> device.getValue() != QuotaLimit.UNLIMITED
                        && DeviceNames.mayCount(first, device.getKey())
                        && DeviceNames.mayCount(second, device.getKey()));
    }

    private static boolean limitsBoth(long limit, long first, long second) {
        return limit != QuotaLimit.UNLIMITED && first > 0 && second > 0;
    }

    /** The plan stops a lost allocation. Its replacement needs room if jobs ahead have counted on its end. */
    public void releaseLost(Usage amounts) {
        release(amounts);
        before = yieldsLost ? before.minus(amounts) : before;
    }

    /** Subtracts {@code amounts} from the usage, as if the plan had begun without them. */
    public void forget(Usage amounts) {
        release(amounts);
        before = before.minus(amounts);
        live = live.minus(amounts);
    }

    /** The plan places an allocation. */
    public void take(Usage amounts) {
        used = used.plus(amounts);
    }

    /** The plan stops an allocation. */
    public void release(Usage amounts) {
        used = used.minus(amounts);
    }

    /** The CPU that is left; Long.MAX_VALUE if it is unlimited. */
    public long cpuMhzLeft() {
        return left(limit.cpuMhz(), 1, before.cpuMhz(), used.cpuMhz());
    }

    /** The memory that is left; Long.MAX_VALUE if it is unlimited. */
    public long memoryMbLeft() {
        return left(limit.memoryMb(), 1, before.memoryMb(), used.memoryMb());
    }

    /**
     * False only if there is a {@link #shortage} for {@code count} needs of at least these amounts. Allocates nothing.
     */
    public boolean mayHaveRoomFor(long cpuMhz, long memoryMb, NamedAmounts amounts, int count) {
        return count * cpuMhz <= cpuMhzLeft()
                && count * memoryMb <= memoryMbLeft()
                && firstShortOf(amounts, count) == null;
    }

    /** Like {@link #mayHaveRoomFor}, for thousandths of devices by the names under which they are requested. */
    public boolean mayHaveDevicesFor(NamedAmounts devices, int count) {
        if (devices.isEmpty()) {
            return true;
        }
        for (Map.Entry<String, Integer> device : limit.devices().entrySet()) {
            long need = 0;
            for (int i = 0; i < devices.size(); i++) {
                need += DeviceNames.covers(device.getKey(), devices.nameAt(i)) ? devices.amountAt(i) : 0;
            }
            if (count * need > thousandthsLeft(device.getKey(), device.getValue())) {
                return false;
            }
        }
        return true;
    }

    /** Whether {@code need} has no {@link #shortage}. Builds no message. */
    public boolean fits(Usage need) {
        return firstShortFor(need) == null;
    }

    /** Whether {@code need} would fit if the plan also released {@code freed}. */
    public boolean fitsWithout(Usage freed, Usage need) {
        Usage now = used;
        release(freed);
        boolean fits = fits(need);
        used = now;
        return fits;
    }

    /** The first limit that {@code need} would exceed; null if it fits. */
    public @Nullable CodedReason shortage(Usage need) {
        Dimension dimension = firstShortFor(need);
        return dimension == null
                ? null
                : switch (dimension) {
                    case CORES -> exhausted("cores", used.coreCount() + need.coreCount(), limit.coreCount());
                    case CPU -> exhausted("cpu", used.cpuMhz() + need.cpuMhz(), limit.cpuMhz());
                    case MEMORY -> exhausted("memory", used.memoryMb() + need.memoryMb(), limit.memoryMb());
                    case UNBOUNDED -> ReasonCode.QUOTA.with(quota, ReasonCode.QUOTA_NEEDS_MEMORY_LIMIT.reason());
                    case MEMORY_MAX ->
                        exhausted("memory_max", used.memoryMaxMb() + need.memoryMaxMb(), limit.memoryMaxMb());
                    case AMOUNT -> {
                        String name = Objects.requireNonNull(firstShortOf(need.amounts(), 1));
                        yield exhausted(
                                name,
                                used.amounts().get(name) + need.amounts().get(name),
                                limit.amounts().get(name));
                    }
                    case DEVICE -> {
                        String name = Objects.requireNonNull(firstShortDeviceFor(need));
                        long thousandths =
                                DeviceNames.thousandthsIn(used, name) + DeviceNames.thousandthsIn(need, name);
                        String count = BigDecimal.valueOf(thousandths, 3)
                                .stripTrailingZeros()
                                .toPlainString();
                        yield exhausted(
                                "device " + name,
                                count,
                                Objects.requireNonNull(limit.devices().get(name)));
                    }
                };
    }

    private @Nullable Dimension firstShortFor(Usage need) {
        if (need.coreCount() > left(limit.coreCount(), 1, before.coreCount(), used.coreCount())) {
            return Dimension.CORES;
        }
        if (need.cpuMhz() > cpuMhzLeft()) {
            return Dimension.CPU;
        }
        if (need.memoryMb() > memoryMbLeft()) {
            return Dimension.MEMORY;
        }
        if (limit.memoryMaxMb() != QuotaLimit.UNLIMITED
                && need.unboundedCount() > Math.max(0, before.unboundedCount() - used.unboundedCount())) {
            return Dimension.UNBOUNDED;
        }
        if (need.memoryMaxMb() > left(limit.memoryMaxMb(), 1, before.memoryMaxMb(), used.memoryMaxMb())) {
            return Dimension.MEMORY_MAX;
        }
        if (firstShortOf(need.amounts(), 1) != null) {
            return Dimension.AMOUNT;
        }
        return need.devices().isEmpty() || firstShortDeviceFor(need) == null ? null : Dimension.DEVICE;
    }

    private @Nullable String firstShortOf(NamedAmounts need, int count) {
        for (int i = 0; i < need.size(); i++) {
            if (count * need.amountAt(i) > leftOf(need.nameAt(i))) {
                return need.nameAt(i);
            }
        }
        return null;
    }

    private long leftOf(String name) {
        return left(
                limit.amounts().get(name),
                1,
                before.amounts().get(name),
                used.amounts().get(name));
    }

    /** Whether {@code need} exceeds a limit only because of what the jobs ahead have claimed. */
    public boolean isShortByClaims(Usage need) {
        if (claimed.equals(Usage.NONE) || fits(need)) {
            return false;
        }
        QuotaBudget unclaimed = new QuotaBudget(quota, limit, live);
        unclaimed.used = used.minus(claimed);
        return unclaimed.fits(need);
    }

    /** By how much the CPU, the memory and the named amounts of {@code need} exceed what is left. */
    public Usage excess(Usage need) {
        NamedAmounts named = NamedAmounts.NONE;
        for (int i = 0; i < need.amounts().size(); i++) {
            String name = need.amounts().nameAt(i);
            named = named.plus(NamedAmounts.of(name, Math.max(0, need.amounts().amountAt(i) - leftOf(name))));
        }
        long cpuMhz = Math.max(0, need.cpuMhz() - cpuMhzLeft());
        long memoryMb = Math.max(0, need.memoryMb() - memoryMbLeft());
        // Without a higher limit of its own, an allocation counts with its memory.
        long memoryMaxMb = need.memoryMaxMb() == need.memoryMb() ? memoryMb : 0;
        return new Usage(cpuMhz, 0, memoryMb, memoryMaxMb, 0, Usage.NONE.devices(), named);
    }

    /** How many allocations that each need {@code need} fit, up to {@code countMax}. */
    public int fittingCount(Usage need, int countMax) {
        int low = 0;
        int high = countMax;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (fits(need.times(middle))) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private @Nullable String firstShortDeviceFor(Usage need) {
        for (Map.Entry<String, Integer> device : limit.devices().entrySet()) {
            String name = device.getKey();
            if (DeviceNames.thousandthsIn(need, name) > thousandthsLeft(name, device.getValue())) {
                return name;
            }
        }
        return null;
    }

    private long thousandthsLeft(String name, int countMax) {
        long inUse = DeviceNames.thousandthsIn(used, name);
        return left(countMax, Usage.WHOLE_DEVICE, DeviceNames.thousandthsIn(before, name), inUse);
    }

    private static long left(long limit, long unit, long before, long used) {
        return limit == QuotaLimit.UNLIMITED ? Long.MAX_VALUE : Math.max(0, Math.max(limit * unit, before) - used);
    }

    private CodedReason exhausted(String dimension, Object needed, long limit) {
        return ReasonCode.QUOTA.with(quota, ReasonCode.QUOTA_EXHAUSTED.with(dimension, needed, Math.max(0, limit)));
    }
}
