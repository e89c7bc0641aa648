package dev.steppe.planner;

import dev.steppe.capacity.Dimension;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import java.util.List;

/**
 * The smallest change that would let one more allocation of a group be placed: smaller requests, fewer constraints, or
 * both.
 *
 * @param nodeId a node that would accept the allocation then
 * @param less the amounts by which to reduce the request; may be all 0
 * @param conditions the constraints to remove together, as written in the job; may be empty
 * @param lessNamed the same as {@code less} for named amounts
 * @param lessLimits the same for the limits of the region
 * @param quota the quota that the request exceeds now; empty if there is none
 */
public record Remedy(
        String nodeId,
        Resources less,
        List<String> conditions,
        NamedAmounts lessNamed,
        NamedAmounts lessLimits,
        String quota) {
    /** For a request that no quota or limit refuses. */
    public Remedy(String nodeId, Resources less, List<String> conditions, NamedAmounts lessNamed) {
        this(nodeId, less, conditions, lessNamed, NamedAmounts.NONE, "");
    }

    /** Without a change of named amounts. */
    public Remedy(String nodeId, Resources less, List<String> conditions) {
        this(nodeId, less, conditions, NamedAmounts.NONE);
    }

    /** Takes an ordered copy. */
    public Remedy {
        conditions = List.copyOf(conditions);
    }

    /** The remedy as a message. */
    public String message() {
        StringBuilder change = new StringBuilder();
        if (!conditions.isEmpty()) {
            change.append(conditions.size() == 1 ? "without the condition " : "without the conditions ")
                    .append(String.join(" and ", conditions));
        }
        if (!less.equals(Resources.NONE) || !lessNamed.isEmpty() || !lessLimits.isEmpty()) {
            StringBuilder amounts = new StringBuilder();
            for (Dimension dimension : Dimension.values()) {
                add(amounts, dimension.of(less), dimension.unit());
            }
            lessNamed.toMap().forEach((name, amount) -> add(amounts, amount, name));
            lessLimits.toMap().forEach((name, amount) -> add(amounts, amount, "of limit " + name));
            change.append(change.isEmpty() ? "with " : ", and with ")
                    .append(amounts)
                    .append(" less");
        }
        return change + " it would fit on node " + nodeId + (quota.isEmpty() ? "" : " and in quota " + quota);
    }

    private static void add(StringBuilder amounts, long amount, String what) {
        if (amount > 0) {
            amounts.append(amounts.isEmpty() ? "" : " and ")
                    .append(amount)
                    .append(' ')
                    .append(what);
        }
    }
}
