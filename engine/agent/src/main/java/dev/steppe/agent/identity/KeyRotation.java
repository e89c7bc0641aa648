package dev.steppe.agent.identity;

import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.time.Timeline;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Decides what the leader changes about the keys as time passes. Stateless, any thread. */
record KeyRotation(IdentityConfig config, TaskClaims claims) {
    /** From when a new key is to sign; empty if the active key is young, or has a successor. */
    OptionalLong successorTimeMs(Keyring keyring) {
        SigningKey active = keyring.active();
        long noticeMs = config.rotationThresholdMs() / 2;
        boolean isDue = active != null
                && keyring.nowMs() - active.activationTimeMs() >= noticeMs
                && keyring.entries().stream()
                        .noneMatch(entry -> keyring.stateOf(entry.key()) == Keyring.State.PREPUBLISHED);
        return isDue ? OptionalLong.of(keyring.nowMs() + noticeMs) : OptionalLong.empty();
    }

    /**
     * Dates the keys that were created in the future, by a wrong clock, to now. The active key stays active, and its
     * successors keep their order and their notice.
     */
    List<Write> correction(Keyring keyring) {
        List<Write> writes = new ArrayList<>();
        SigningKey active = keyring.active();
        boolean isSuccessor = active == null;
        long nowMs = keyring.nowMs();
        long earliestMs = nowMs;
        for (Keyring.Entry entry : keyring.entries()) {
            SigningKey key = entry.key();
            if (key.createTimeMs() > nowMs + Timeline.SKEW_MAX_MS && !key.isRetired()) {
                long noticeMs = key.activationTimeMs() - key.createTimeMs();
                SigningKey dated = isSuccessor
                        ? key.withTimes(nowMs, Math.max(earliestMs, nowMs + noticeMs))
                        : key.withTimes(earliestMs, 0);
                writes.add(dated.put(entry.modifyIndex()));
                earliestMs = dated.activationTimeMs() + 1;
            } else if (key.publishTimeMs() <= nowMs && !key.isRetired()) {
                earliestMs = Math.max(earliestMs, key.activationTimeMs() + 1);
            }
            isSuccessor |= key.equals(active);
        }
        return writes;
    }

    /**
     * Retires the keys that no server signs with any more, whatever its clock, and deletes retired keys that no live
     * allocation can have a valid token of.
     *
     * @param steadyMs the time without recent jumps of the clock; neither step can be undone, so both times must allow
     *     it
     */
    List<Write> collection(Keyring present, long steadyMs, StateView view) {
        Keyring keyring = new Keyring(present.entries(), Math.min(present.nowMs(), steadyMs));
        List<Write> writes = new ArrayList<>();
        for (Keyring.Entry entry : keyring.entries()) {
            SigningKey key = entry.key();
            if (key.isRetired()) {
                if (!hasTokens(view, entry.modifyIndex(), keyring.nowMs() - key.retireTimeMs())) {
                    writes.add(Tables.SIGNING_KEYS.delete(key.id(), entry.modifyIndex()));
                }
            } else if (keyring.stateOf(key) == Keyring.State.INACTIVE
                    && keyring.nowMs() - keyring.replacementTimeMs(key) >= config.gcThresholdMs()) {
                writes.add(key.retiredAt(Math.max(present.nowMs(), steadyMs)).put(entry.modifyIndex()));
            }
        }
        return writes;
    }

    /** Whether a live allocation may have a valid token of an inactive key. */
    boolean isInUse(Keyring.Entry inactive, Keyring keyring, StateView view) {
        SigningKey key = inactive.key();
        long endIndex = key.isRetired() ? inactive.modifyIndex() : Long.MAX_VALUE;
        for (Keyring.Entry entry : keyring.entries()) {
            // A prepublished key takes over without an entry of the log.
            if (entry.key().publishTimeMs() == 0 && entry.key().activationTimeMs() > key.activationTimeMs()) {
                endIndex = Math.min(endIndex, entry.createIndex());
            }
        }
        return hasTokens(view, endIndex, keyring.nowMs() - keyring.replacementTimeMs(key));
    }

    /**
     * Whether a key that has signed before entry {@code endIndex}, and {@code ageMs} ago at the latest, may have valid
     * tokens. Tokens are not recorded, so every allocation that was placed before counts as having some.
     */
    private boolean hasTokens(StateView view, long endIndex, long ageMs) {
        List<JobKey> jobs = new ArrayList<>();
        view.forEachJob(job -> jobs.add(job.key()));
        for (JobKey key : jobs) {
            Set<String> examined = new HashSet<>(); // look-up only
            for (AllocationCursor row = view.cursorOfJob(key); row.next(); ) {
                if (row.createIndex() < endIndex
                        && !row.status().client().isTerminal()
                        && examined.add(row.origin() + row.group())
                        && outlives(row.record(), view, ageMs)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a token of the allocation can be valid {@code ageMs} after it was signed. */
    private boolean outlives(Allocation allocation, StateView view, long ageMs) {
        Job job = TaskClaims.jobOf(allocation, view);
        return job == null
                || claims.identitiesOf(job, allocation.slot().group()).values().stream()
                        .flatMap(identities -> identities.values().stream())
                        .anyMatch(terms -> terms.ttlMs() == 0 || terms.ttlMs() > ageMs);
    }
}
