package dev.steppe.state;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.retention.Past;
import dev.steppe.model.time.LogShift;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.table.CanonicalHash;
import dev.steppe.state.table.RowSize;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Region-wide rows: scheduler configuration, node pools, volumes, level, {@link Past} and {@link LogShift}. Immutable
 * once its batch has ended: the transaction makes a copy before it writes again.
 */
final class Settings {
    private final SortedMap<String, NodePool> pools;
    private final SortedMap<VolumeKey, Volume> volumes;
    private @Nullable SchedulerConfig config;
    private Past past = Past.NONE;
    private LogShift shift = LogShift.NONE;
    private int level;
    private long operatorHashSum;
    private long internalHashSum;
    private long sizeBytes;

    /** The order of volumes: by namespace, then id. */
    record VolumeKey(String namespace, String id) implements Comparable<VolumeKey> {
        @Override
        public int compareTo(VolumeKey other) {
            int order = namespace.compareTo(other.namespace);
            return order == 0 ? id.compareTo(other.id) : order;
        }
    }

    /** Settings in which nothing is set. */
    Settings() {
        pools = new TreeMap<>();
        volumes = new TreeMap<>();
    }

    private Settings(Settings from) {
        pools = new TreeMap<>(from.pools);
        volumes = new TreeMap<>(from.volumes);
        config = from.config;
        past = from.past;
        shift = from.shift;
        level = from.level;
        operatorHashSum = from.operatorHashSum;
        internalHashSum = from.internalHashSum;
        sizeBytes = from.sizeBytes;
    }

    Settings copy() {
        return new Settings(this);
    }

    @Nullable
    SchedulerConfig config() {
        return config;
    }

    /** The stored pools by name. */
    SortedMap<String, NodePool> pools() {
        return pools;
    }

    SortedMap<VolumeKey, Volume> volumes() {
        return volumes;
    }

    /** The estimated heap of the pools and volumes. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Sum of the hashes of all settings; 0 if none is set. */
    long hashSum() {
        return operatorHashSum + internalHashSum;
    }

    /** The part of the hash sum that comes from the configuration, the pools and the volumes. */
    long operatorHashSum() {
        return operatorHashSum;
    }

    void put(SchedulerConfig newConfig) {
        operatorHashSum += hashOf(newConfig) - (config == null ? 0 : hashOf(config));
        config = newConfig;
    }

    Past past() {
        return past;
    }

    LogShift shift() {
        return shift;
    }

    void put(LogShift newShift) {
        internalHashSum += hashOf(newShift) - hashOf(shift);
        shift = newShift;
    }

    int level() {
        return level;
    }

    void putLevel(int newLevel) {
        internalHashSum += hashOfLevel(newLevel) - hashOfLevel(level);
        volumes.values().forEach(volume -> operatorHashSum += hashOf(volume, newLevel) - hashOf(volume, level));
        level = newLevel;
    }

    void put(Past newPast) {
        internalHashSum += hashOf(newPast) - hashOf(past);
        past = newPast;
    }

    void put(NodePool pool) {
        NodePool before = pools.put(pool.name(), pool);
        sizeBytes += RowSize.of(pool) - (before == null ? 0 : RowSize.of(before));
        operatorHashSum += hashOf(pool) - (before == null ? 0 : hashOf(before));
    }

    void dropPool(String name) {
        NodePool before = pools.remove(name);
        sizeBytes -= before == null ? 0 : RowSize.of(before);
        operatorHashSum -= before == null ? 0 : hashOf(before);
    }

    void put(Volume volume) {
        Volume before = volumes.put(new VolumeKey(volume.namespace(), volume.id()), volume);
        sizeBytes += RowSize.of(volume) - (before == null ? 0 : RowSize.of(before));
        if (before != null && ApplyRule.HASHES_CLAIMS.holdsAt(level)) {
            operatorHashSum +=
                    hashOfFields(volume).value() - hashOfFields(before).value();
            operatorHashSum += changeOfClaims(before.claims(), volume);
        } else {
            operatorHashSum += hashOf(volume, level) - (before == null ? 0 : hashOf(before, level));
        }
    }

    /**
     * The change of the hash sum from {@code before} to the volume's claims. Hashes only the claims that were removed
     * and appended, if the others keep their order.
     */
    private static long changeOfClaims(List<Volume.Claim> before, Volume volume) {
        List<Volume.Claim> claims = volume.claims();
        long change = 0;
        int at = 0;
        for (Volume.Claim claim : before) {
            if (at < claims.size() && claim.equals(claims.get(at))) {
                at++;
            } else {
                change -= hashOf(claim, volume);
            }
        }
        for (; at < claims.size(); at++) {
            change += hashOf(claims.get(at), volume);
        }
        return change;
    }

    void dropVolume(String namespace, String id) {
        Volume before = volumes.remove(new VolumeKey(namespace, id));
        sizeBytes -= before == null ? 0 : RowSize.of(before);
        operatorHashSum -= before == null ? 0 : hashOf(before, level);
    }

    static long hashOf(SchedulerConfig row) {
        return new CanonicalHash("config")
                .text(row.algorithm().name())
                .flag(row.preemption().system())
                .flag(row.preemption().sysbatch())
                .flag(row.preemption().batch())
                .flag(row.preemption().service())
                .flag(row.memoryOversubscription())
                .flag(row.rejectsJobs())
                .flag(row.pausesPlanning())
                .value();
    }

    /**
     * The hash of a level. It is 0 at level 0, so that such a state keeps the hash that it had before levels existed.
     */
    static long hashOfLevel(int level) {
        return level == 0 ? 0 : new CanonicalHash("level").number(level).value();
    }

    /** The hash of a shift; 0 in a state that was never restored. */
    static long hashOf(LogShift row) {
        return row.equals(LogShift.NONE)
                ? 0
                : new CanonicalHash("shift")
                        .number(row.index())
                        .number(row.term())
                        .number(row.logTimeMs())
                        .number(row.restoreIndex())
                        .number(row.fenceEndMs())
                        .value();
    }

    /** The hash of the row; 0 if the row is empty. */
    static long hashOf(Past row) {
        if (row.equals(Past.NONE)) {
            return 0;
        }
        CanonicalHash hash = new CanonicalHash("past").number(row.marks().size());
        row.marks().forEach(mark -> hash.number(mark.index()).number(mark.logTimeMs()));
        AllocationId last = row.lastAllocation();
        return hash.number(last == null ? 0 : last.term())
                .number(last == null ? 0 : last.sequence())
                .value();
    }

    static long hashOf(NodePool row) {
        SchedulerConfig.Algorithm algorithm = row.algorithm();
        Boolean oversubscription = row.memoryOversubscription();
        return new CanonicalHash("pool")
                .text(row.name())
                .text(row.description())
                .text(algorithm == null ? null : algorithm.name())
                .text(oversubscription == null ? null : oversubscription.toString())
                .value();
    }

    static long hashOf(Volume row, int level) {
        CanonicalHash hash = hashOfFields(row);
        if (ApplyRule.HASHES_CLAIMS.holdsAt(level)) {
            return hash.value() + changeOfClaims(List.of(), row);
        }
        hash.number(row.claims().size());
        row.claims().forEach(claim -> add(claim, hash));
        return hash.value();
    }

    private static long hashOf(Volume.Claim claim, Volume volume) {
        return add(claim, new CanonicalHash("claim").text(volume.namespace()).text(volume.id()))
                .value();
    }

    /** The hash of a volume without its claims. */
    private static CanonicalHash hashOfFields(Volume row) {
        CanonicalHash hash = new CanonicalHash("volume")
                .text(row.namespace())
                .text(row.id())
                .text(row.kind().name())
                .text(row.name())
                .text(row.where())
                .flag(row.ready())
                .flag(row.readable())
                .flag(row.writable())
                .number(row.modes().size());
        row.modes().forEach(mode -> hash.text(mode.access()).text(mode.attachment()));
        hash.number(row.topologies().size());
        row.topologies().forEach(hash::texts);
        return hash;
    }

    private static CanonicalHash add(Volume.Claim claim, CanonicalHash hash) {
        return hash.number(claim.allocation().term())
                .number(claim.allocation().sequence())
                .text(claim.job().namespace())
                .text(claim.job().id())
                .text(claim.group())
                .flag(claim.write());
    }
}
