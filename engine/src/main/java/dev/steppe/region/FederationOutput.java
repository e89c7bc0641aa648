package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.region.spi.RolloutEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The output of {@link FederationState}: filled by its calls, emptied by its owner; reused. */
public final class FederationOutput {
    private final List<Effect> effects = new ArrayList<>();
    private final ArrayDeque<RolloutEvent> events = new ArrayDeque<>();
    private final ArrayDeque<RolloutRecord> records = new ArrayDeque<>();

    /** One effect; the owner executes them in order. */
    public sealed interface Effect {
        /** Send this to a server of another region. */
        record Send(String region, int memberId, RegionMessage message) implements Effect {}

        /** Call {@link FederationState#readable} once the own state contains everything committed before now. */
        record ReadBarrier(long token) implements Effect {}

        /** Propose this; then call {@link FederationState#decided} or {@link FederationState#lost}. */
        record Propose(long token, Command command) implements Effect {}

        /**
         * The response to a submission: registered everywhere and started, or nothing had changed.
         *
         * @param rolloutId empty if nothing had changed
         * @param pairs request and response pairs with each region before the rollout was run, by region
         */
        record Registered(long clientToken, String rolloutId, long version, SortedMap<String, Integer> pairs)
                implements Effect {
            /** Takes an ordered copy. */
            public Registered {
                pairs = OrderedCopy.of(pairs);
            }
        }

        /**
         * The response to an operator's command.
         *
         * @param refusal what was not done; empty if all was
         * @param report the rollout afterwards; null if there is none
         */
        record Reported(
                long clientToken, String refusal, @Nullable RolloutReport report) implements Effect {}

        /** The response to a submission or command: nothing was done. */
        record Refused(long clientToken, String message) implements Effect {}

        /** The response to a submission that the ACLs of {@code region} do not allow: nothing stays staged. */
        record Denied(long clientToken, String region, String reason) implements Effect {}

        /** The outcome of a submission is unknown: it may or may not have been registered. */
        record Unknown(long clientToken, String message) implements Effect {}
    }

    void addEffect(Effect effect) {
        effects.add(effect);
    }

    void addEvent(RolloutEvent event) {
        events.add(event);
    }

    /** Removes and returns the next event for the watcher; null if there is none. */
    public @Nullable RolloutEvent pollEvent() {
        return events.poll();
    }

    void addRecord(RolloutRecord record) {
        records.add(record);
    }

    /** Removes and returns the next record for the audit log; null if there is none. */
    public @Nullable RolloutRecord pollRecord() {
        return records.poll();
    }

    /** Whether there is neither an effect nor an event. */
    public boolean isEmpty() {
        return effects.isEmpty() && events.isEmpty();
    }

    /**
     * Removes all effects and passes them on, in order. {@code action} must not call {@link FederationState} with this
     * output.
     */
    public void drain(Consumer<Effect> action) {
        effects.forEach(action);
        effects.clear();
    }
}
