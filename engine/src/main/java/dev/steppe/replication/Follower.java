package dev.steppe.replication;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.ReplicationHistory;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.region.RegionDirectory;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RegionMessage.Change;
import dev.steppe.region.RegionMessage.NotLeader;
import dev.steppe.region.RegionMessage.Pull;
import dev.steppe.region.RegionMessage.Pulled;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.RegionMessage.Revocation;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The leader of a region that is not authoritative: pulls the objects into memory, one page at a time, and passes each
 * whole version to its {@link Copier}.
 *
 * <p>The authoritative leader keeps its objects in the order of their last change. A follower's leader pulls the
 * changes after an index, in pages of about 128 KiB and at most ten times a second. If its hash of all objects is
 * current, the response waits up to a second for a change. If the hash is wrong after the last page, it has missed a
 * deletion, and starts again.
 *
 * <p>Each pull waits for a linearizable read, because the history of a deposed leader would look restored.
 */
public final class Follower implements Replicator {
    /** The least time between two pulls. */
    private static final long PULL_GAP_MS = 100;

    /** After this long, a pull goes to the next server. */
    private static final long RESPONSE_TIMEOUT_MS = Publisher.HOLD_MS + 2_000;

    /** After this long without a page, the status has an error. */
    private static final long SILENCE_MAX_MS = 2 * RESPONSE_TIMEOUT_MS;

    private static final Change START = new Change(0, "", "");

    private final String source;
    private final RegionDirectory directory;
    private final Effects effects;
    private final long term;
    private final ObjectSet objects = new ObjectSet();
    private final Copier copier;
    private Change lastChange = START;
    private @Nullable KeyValue aclMarker;
    private List<Revocation> revocations = List.of();
    private boolean areRevocationsStale;
    private @Nullable RequestId openId;
    private int memberId;
    private long sequence;
    private long sentMs;
    private long pullMs;
    private long receivedMs;
    private long silentFromMs;

    /** Follows the region {@code source} in {@code term}, which begins at {@code nowMs}. */
    public Follower(String source, RegionDirectory directory, Effects effects, long term, long nowMs) {
        this.source = source;
        this.directory = directory;
        this.effects = effects;
        this.term = term;
        copier = new Copier(new Authority(directory.own(), source), objects, effects);
        silentFromMs = nowMs + SILENCE_MAX_MS;
    }

    @Override
    public void onMessage(String region, int senderId, RegionMessage message, long nowMs) {
        if (!region.equals(source) || !directory.isKnown(source)) {
            return;
        }
        if (message instanceof NotLeader elsewhere && elsewhere.id().equals(openId)) {
            if (elsewhere.leaderId() == senderId || !directory.setLeader(source, elsewhere.leaderId())) {
                directory.suspect(source, senderId);
            }
            endPull(PULL_GAP_MS);
        } else if (message instanceof Pulled pulled && pulled.id().equals(openId)) {
            String error = pulled.refusal().isEmpty() ? receive(pulled) : pulled.refusal();
            copier.onError(error);
            receivedMs = nowMs;
            silentFromMs = nowMs + SILENCE_MAX_MS;
            endPull(error.isEmpty() ? PULL_GAP_MS : Publisher.HOLD_MS);
        }
    }

    private void endPull(long gapMs) {
        openId = null;
        pullMs = sentMs + gapMs;
    }

    /** Stores a page. Returns why it is unusable; empty if it is usable. */
    private String receive(Pulled pulled) {
        ReplicationHistory history;
        try {
            history = ReplicationHistory.TABLE.values().decode(Opaque.of(pulled.history()));
        } catch (IllegalArgumentException unreadable) {
            return "the history of region " + source + " cannot be read: " + unreadable.getMessage();
        }
        for (Change change : pulled.changes()) {
            lastChange = change;
            if (objects.put(change.key(), change.value())) {
                copier.onChange(change.key());
                areRevocationsStale = true;
            }
        }
        boolean isWhole = objects.hash() == history.hash();
        if (!isWhole && !pulled.hasMore()) {
            // A deletion is missing: the authoritative region has another leader, or has forgotten it.
            objects.keys().forEach(copier::onChange);
            objects.clear();
            lastChange = START;
            areRevocationsStale = true;
        }
        copier.onVersion(isWhole ? history : null);
        return "";
    }

    @Override
    public int doWork(StateView view, long nowMs) {
        KeyValue marker = AclTables.marker(view);
        if (!Objects.equals(marker, aclMarker)) {
            aclMarker = marker;
            areRevocationsStale = true;
            copier.onAclChange(view);
        }
        if (nowMs >= silentFromMs) {
            silentFromMs = nowMs + SILENCE_MAX_MS;
            copier.onError(
                    directory.isKnown(source)
                            ? "no leader of region " + source + " responds; it may be down, or of an older release"
                            : "region " + source + " is not federated with this one");
        }
        return copier.doWork(view, nowMs) + pull(view, nowMs);
    }

    private int pull(StateView view, long nowMs) {
        if (nowMs < pullMs || !directory.isKnown(source)) {
            return 0;
        }
        if (openId == null && copier.isBusy() && nowMs < receivedMs + Publisher.HOLD_MS) {
            return 0; // The next pull should confirm the version, since the response to a deletion waits for that.
        }
        boolean hasNews = false;
        if (areRevocationsStale) {
            List<Revocation> former = revocations;
            revocations = Revocations.report(view, objects);
            hasNews = !revocations.isEmpty() && !revocations.equals(former);
            areRevocationsStale = false;
            pullMs = nowMs + PULL_GAP_MS;
        }
        if (openId != null && nowMs >= sentMs + RESPONSE_TIMEOUT_MS) {
            directory.suspect(source, memberId);
        } else if (openId != null && !hasNews) {
            return 0;
        }
        RequestId id = new RequestId(term, ++sequence);
        openId = id;
        sentMs = nowMs;
        memberId = directory.leader(source);
        effects.send(
                source,
                memberId,
                new Pull(id, lastChange.index(), lastChange.key(), objects.hash(), revocations, copier.progress()));
        return 1;
    }
}
