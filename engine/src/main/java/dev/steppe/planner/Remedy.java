package dev.steppe.planner;

import dev.steppe.capacity.Dimension;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/**
 * The smallest change that would let one more allocation of a group be placed: smaller requests, fewer constraints, or
 * both.
 *
 * @param nodeId a node that would accept the allocation then
 * @param less the amounts by which to reduce the request; may be all 0
 * @param conditions the constraints to remove together, as written in the job; may be empty
 * @param lessNamed the reduction of named amounts
 * @param lessLimits the reduction of what the request takes from the limits of the region
 * @param lessParts the reduction of reserved cores and devices
 * @param quota the quota that the request exceeds now; empty if there is none
 */
public record Remedy(
        String nodeId,
        Resources less,
        List<String> conditions,
        NamedAmounts lessNamed,
        NamedAmounts lessLimits,
        Parts lessParts,
        String quota) {
    /** Reserved cores and devices; {@code deviceThousandths} is keyed by the name with which a device is requested. */
    public record Parts(int coreCount, SortedMap<String, Long> deviceThousandths) {
        public static final Parts NONE = new Parts(0, Collections.emptySortedMap());
    }

    /** A remedy for a request that no quota or limit refuses. */
    public Remedy(String nodeId, Resources less, List<String> conditions, NamedAmounts lessNamed) {
        this(nodeId, less, conditions, lessNamed, NamedAmounts.NONE, Parts.NONE, "");
    }

    /** A remedy that changes no named amounts. */
    public Remedy(String nodeId, Resources less, List<String> conditions) {
        this(nodeId, less, conditions, NamedAmounts.NONE);
    }

    /** Takes an ordered copy. */
    public Remedy {
        conditions = List.copyOf(conditions);
    }

    /** Whether it reduces any request. */
    boolean reduces() {
        return !less.equals(Resources.NONE)
                || !lessNamed.isEmpty()
                || !lessLimits.isEmpty()
                || !lessParts.equals(Parts.NONE);
    }

    /** The remedy as a message. */
    public String message() {
        StringBuilder change = new StringBuilder();
        if (!conditions.isEmpty()) {
            change.append(conditions.size() == 1 ? "without the condition " : "without the conditions ")
                    .append(String.join(" and ", conditions));
        }
        if (reduces()) {
            StringBuilder amounts = new StringBuilder();
            for (Dimension dimension : Dimension.values()) {
                add(amounts, dimension.of(less), dimension.unit());
            }
            add(amounts, lessParts.coreCount, lessParts.coreCount == 1 ? "core" : "cores");
            lessParts.deviceThousandths.forEach(
                    (name, thousandths) -> add(amounts, BigDecimal.valueOf(thousandths, 3), "of device " + name));
            lessNamed.toMap().forEach((name, amount) -> add(amounts, amount, name));
            lessLimits.toMap().forEach((name, amount) -> add(amounts, amount, "of limit " + name));
            change.append(change.isEmpty() ? "with " : ", and with ")
                    .append(amounts)
                    .append(" less");
        }
        return change + " it would fit on node " + nodeId + (quota.isEmpty() ? "" : " and in quota " + quota);
    }

    private static void add(StringBuilder amounts, long amount, String what) {
        add(amounts, BigDecimal.valueOf(amount), what);
    }

    private static void add(StringBuilder amounts, BigDecimal amount, String what) {
        if (amount.signum() > 0) {
            amounts.append(amounts.isEmpty() ? "" : " and ")
                    .append(amount.stripTrailingZeros().toPlainString())
                    .append(' ')
                    .append(what);
        }
    }
}
