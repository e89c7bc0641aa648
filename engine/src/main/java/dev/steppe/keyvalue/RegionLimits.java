package dev.steppe.keyvalue;

import dev.steppe.command.Command;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.LimitStatus;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.state.StateReads;
import dev.steppe.state.VerifyView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The limits of the whole region ({@code engine/docs/jobs/amounts.md#limits-of-the-region}). Stateless, any thread. */
public final class RegionLimits {
    /** The amount of each limit, by name. */
    public static final KeyValueTable<String, Long> TABLE = new KeyValueTable<>(
            "limit/",
            KeyCodec.NAME,
            RowCodec.json(1, amount -> new JsonFields().put("Amount", amount), fields -> fields.number("Amount"))
                    .remembering(),
            KeyValueTable.Owner.none());

    private RegionLimits() {}

    /** The command that sets a limit; throws IllegalArgumentException if name or amount is invalid. */
    public static Command put(String name, long amount) {
        AmountRules.check(name, amount);
        return new Command.WriteKeyValues(List.of(TABLE.put(name, amount, Command.ANY_INDEX)));
    }

    /** The command that deletes a limit. */
    public static Command delete(String name) {
        return new Command.WriteKeyValues(List.of(TABLE.delete(name, Command.ANY_INDEX)));
    }

    /** The amount of the limit; 0 if the limit does not exist, or cannot be read. */
    public static long amountOf(VerifyView view, String name) {
        KeyValue row = view.keyValue(TABLE.storedKey(name));
        try {
            return row == null ? 0 : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return 0;
        }
    }

    /** One limit as a quota with that single named amount. */
    public static QuotaLimit limitOf(VerifyView view, String name) {
        long amount = Math.min(NamedAmounts.MAX, amountOf(view, name));
        return QuotaLimit.NONE.withAmount(name, amount <= 0 ? QuotaLimit.NONE_ALLOWED : amount);
    }

    /** The budget that a plan may use of one limit in {@code view}. */
    public static QuotaBudget budgetOf(VerifyView view, String name) {
        return new QuotaBudget(
                name, limitOf(view, name), usageOf(name, view.limitUsage().get(name)));
    }

    /** The usage of {@code amount} of one limit, for its {@linkplain #budgetOf budget}. */
    public static Usage usageOf(String name, long amount) {
        return Usage.NONE.with(NamedAmounts.of(name, amount));
    }

    /** The free amounts of the limits that {@code need} names. */
    public static NamedAmounts freeFor(NamedAmounts need, VerifyView view) {
        NamedAmounts free = NamedAmounts.NONE;
        for (int i = 0; i < need.size(); i++) {
            String name = need.nameAt(i);
            free = free.plus(NamedAmounts.of(
                    name, amountOf(view, name) - view.limitUsage().get(name)));
        }
        return free;
    }

    /** Why an allocation is not placed, for people. */
    public static String reasonOf(String name) {
        return ReasonCode.LIMIT.with(name).text();
    }

    /** Why the limits do not allow {@code need} in {@code view}; null if they do. */
    public static @Nullable String shortage(NamedAmounts need, VerifyView view) {
        String name = freeFor(need, view).firstShortOf(need);
        return name == null ? null : reasonOf(name);
    }

    /** How many allocations with this need fit beside {@code taken}, up to {@code countMax}. */
    public static int fittingCount(NamedAmounts need, int countMax, NamedAmounts taken, VerifyView view) {
        NamedAmounts free = freeFor(need, view).minus(taken);
        long count = countMax;
        for (int i = 0; i < need.size(); i++) {
            count = Math.min(count, Math.max(0, free.get(need.nameAt(i))) / need.amountAt(i));
        }
        return (int) count;
    }

    /** All limits, ordered by name. */
    public static List<LimitStatus> statusIn(StateReads state) {
        return TABLE.keys(state).stream()
                .map(name -> new LimitStatus(
                        name, amountOf(state, name), state.limitUsage().get(name)))
                .toList();
    }
}
