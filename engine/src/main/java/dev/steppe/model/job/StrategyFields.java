package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Some fields of a {@link RolloutStrategy}, given as text: the defaults of a region, or what the meta of a job sets
 * ({@code engine/docs/jobs/rollouts.md#defaults-and-meta}). Immutable, any thread.
 */
@Internal
public final class StrategyFields {
    /** The prefix of the strategy's keys among the settings of the rollout watcher. */
    public static final String SETTING_PREFIX = "strategy_";

    /** No field is given. */
    public static final StrategyFields NONE = new StrategyFields(SETTING_PREFIX, Map.of());

    private static final String META_PREFIX = "steppe_strategy_";
    private static final List<String> NAMES =
            List.of("max_parallel", "on_failure", "on_stall", "on_unreachable", "bake", "approval", "commit");
    /** The keys by which the meta of a job sets the fields. */
    static final List<String> META_KEYS =
            NAMES.stream().map(META_PREFIX::concat).toList();

    private static final RolloutStrategy UNSET = RolloutStrategy.of(0, OnFailure.DEFAULT);
    private static final int DIGITS_MAX_COUNT = 9;

    private final String prefix;
    /** The given values, by the name of their field. */
    private final SortedMap<String, String> texts = new TreeMap<>();

    private StrategyFields(String prefix, Map<String, String> all) {
        this.prefix = prefix;
        all.forEach((key, text) -> {
            if (key.startsWith(prefix)) {
                texts.put(key.substring(prefix.length()), text);
            }
        });
        for (String name : texts.keySet()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException(
                        prefix + name + " is no field of the strategy; there are " + String.join(", ", NAMES));
            }
        }
    }

    /**
     * The defaults among the settings of a rollout watcher.
     *
     * @throws IllegalArgumentException with a message for the operator, if a field or its value is wrong
     */
    public static StrategyFields defaultsIn(Map<String, String> settings) {
        StrategyFields defaults = new StrategyFields(SETTING_PREFIX, settings);
        RolloutStrategy strategy = defaults.over(UNSET);
        if (strategy.commit() == Commit.STRICT && strategy.onFailure() != OnFailure.FAIL_ALL) {
            throw new IllegalArgumentException(
                    SETTING_PREFIX + "commit is strict, which means all regions or none; set " + SETTING_PREFIX
                            + "on_failure to fail_all");
        }
        return defaults;
    }

    /**
     * {@code job} with its whole strategy: each field from its strategy block or its meta, else from these defaults.
     * Completing a job again changes nothing. A job of one region stays as it is.
     *
     * @throws IllegalArgumentException with a message for the submitter, if the meta is wrong or contradicts the block
     */
    public Job complete(Job job) {
        Multiregion multiregion = job.multiregion();
        if (multiregion == null) {
            return job;
        }
        for (Multiregion.RegionSpec region : multiregion.regions()) {
            if (region.meta().keySet().stream().anyMatch(key -> key.startsWith(META_PREFIX))) {
                throw new IllegalArgumentException("the meta of region " + region.name()
                        + " sets the strategy, which is the same in all regions; set it in the meta of the job");
            }
        }
        StrategyFields meta = new StrategyFields(META_PREFIX, job.meta());
        RolloutStrategy block = multiregion.strategy();
        RolloutStrategy own = meta.over(block);
        if (!withSetFieldsOf(block, own).equals(own)) {
            throw new IllegalArgumentException("the meta of the job (" + META_PREFIX
                    + "*) and its strategy block give a field different values; set each field in one place");
        }
        // Jobs that run to completion have no deployments, and so no strategy.
        RolloutStrategy whole = job.type().runsToCompletion() ? own : meta.over(withSetFieldsOf(block, over(UNSET)));
        if (whole.onFailure() != OnFailure.FAIL_ALL) {
            whole = withCommit(whole, own.commit()); // A strict default is not for a job with another failure policy.
        }
        return job.withMultiregion(
                new Multiregion(whole, multiregion.regions(), multiregion.replaced(), multiregion.unscaledCounts()));
    }

    /** {@code base} with the fields that are given here. */
    private RolloutStrategy over(RolloutStrategy base) {
        return new RolloutStrategy(
                texts.containsKey("max_parallel") ? count("max_parallel") : base.maxParallel(),
                choice("on_failure", OnFailure.values(), base.onFailure()),
                choice("on_stall", Waiting.values(), base.onStall()),
                choice("on_unreachable", Waiting.values(), base.onUnreachable()),
                texts.containsKey("bake") ? durationMs("bake") : base.bakeMs(),
                choice("approval", Approval.values(), base.approval()),
                choice("commit", Commit.values(), base.commit()));
    }

    /** {@code base} with the fields that {@code block} does not leave unset. */
    private static RolloutStrategy withSetFieldsOf(RolloutStrategy block, RolloutStrategy base) {
        return new RolloutStrategy(
                block.maxParallel() != 0 ? block.maxParallel() : base.maxParallel(),
                block.onFailure() != OnFailure.DEFAULT ? block.onFailure() : base.onFailure(),
                block.onStall() != Waiting.DEFAULT ? block.onStall() : base.onStall(),
                block.onUnreachable() != Waiting.DEFAULT ? block.onUnreachable() : base.onUnreachable(),
                block.bakeMs() != 0 ? block.bakeMs() : base.bakeMs(),
                block.approval() != Approval.NONE ? block.approval() : base.approval(),
                block.commit() != Commit.FAST ? block.commit() : base.commit());
    }

    private static RolloutStrategy withCommit(RolloutStrategy strategy, Commit commit) {
        return new RolloutStrategy(
                strategy.maxParallel(),
                strategy.onFailure(),
                strategy.onStall(),
                strategy.onUnreachable(),
                strategy.bakeMs(),
                strategy.approval(),
                commit);
    }

    /** Every constant has a word here, so that a job can turn a default of its region off. */
    private <E extends Enum<E>> E choice(String name, E[] constants, E absent) {
        String text = texts.get(name);
        if (text == null) {
            return absent;
        }
        for (E constant : constants) {
            if (wordOf(constant).equals(text)) {
                return constant;
            }
        }
        throw wrong(
                name,
                "one of " + Arrays.stream(constants).map(StrategyFields::wordOf).collect(Collectors.joining(", ")));
    }

    private static String wordOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private int count(String name) {
        String text = texts.getOrDefault(name, "");
        if (text.isEmpty() || endOfDigits(text, 0) < text.length()) {
            throw wrong(name, "a number of regions, or 0 for all");
        }
        return Integer.parseInt(text);
    }

    /** Whole hours, minutes and seconds, each at most once and in this order. */
    private long durationMs(String name) {
        String text = texts.getOrDefault(name, "");
        long seconds = 0;
        int at = 0;
        for (char unit : new char[] {'h', 'm', 's'}) {
            int end = endOfDigits(text, at);
            seconds *= 60;
            if (end > at && end < text.length() && text.charAt(end) == unit) {
                seconds += Long.parseLong(text.substring(at, end));
                at = end + 1;
            }
        }
        if (at == 0 || at < text.length()) {
            throw wrong(name, "a duration such as 0s, 30m or 1h30m");
        }
        if (seconds * 1_000 > JobRules.TIME_MAX_MS) {
            throw wrong(
                    name, "at most " + Duration.ofMillis(JobRules.TIME_MAX_MS).toHours() + "h");
        }
        return seconds * 1_000;
    }

    private static int endOfDigits(String text, int start) {
        int end = start;
        while (end < Math.min(text.length(), start + DIGITS_MAX_COUNT)
                && text.charAt(end) >= '0'
                && text.charAt(end) <= '9') {
            end++;
        }
        return end;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StrategyFields fields && texts.equals(fields.texts);
    }

    @Override
    public int hashCode() {
        return texts.hashCode();
    }

    private IllegalArgumentException wrong(String name, String expected) {
        return new IllegalArgumentException(prefix + name + " is \"" + texts.get(name) + "\"; write " + expected);
    }
}
