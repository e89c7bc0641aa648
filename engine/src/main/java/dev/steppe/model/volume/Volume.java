package dev.steppe.model.volume;

import dev.steppe.base.Required;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.SortedMap;

/**
 * A volume that is registered in the region ({@code engine/docs/reference/feasibility.md#host-volumes}).
 *
 * @param id unique in its namespace and kind
 * @param name source that groups request; CSI volumes are requested by id
 * @param where node of a HOST volume, plugin of a CSI volume
 * @param ready whether it may be used
 * @param readable whether its plugin accepts more readers
 * @param writable whether its plugin accepts more writers
 * @param modes supported access and attachment modes
 * @param topologies sets of topology segments from which it is accessible; empty = everywhere
 * @param claims allocations that use it; for a HOST volume also earlier ones whose data a sticky replacement needs
 */
public record Volume(
        String namespace,
        String id,
        Kind kind,
        String name,
        String where,
        boolean ready,
        boolean readable,
        boolean writable,
        List<Mode> modes,
        List<SortedMap<String, String>> topologies,
        List<Claim> claims) {
    /** Takes ordered copies. */
    public Volume {
        Required.value("Volume.namespace", namespace);
        Required.value("Volume.id", id);
        Required.value("Volume.kind", kind);
        Required.value("Volume.name", name);
        Required.value("Volume.where", where);
        modes = Required.list("Volume.modes", modes);
        topologies = Required.list("Volume.topologies", topologies).stream()
                .map(topology -> Required.map("Volume.topologies", topology))
                .toList();
        claims = Required.list("Volume.claims", claims);
    }

    /** Where the data are. */
    public enum Kind {
        /** A directory that a client created on its node. */
        HOST,
        /** Storage managed by a CSI plugin. */
        CSI
    }

    /** An access mode and attachment mode, such as {@code single-node-writer} and {@code file-system}. */
    public record Mode(String access, String attachment) {
        /** Refuses null. */
        public Mode {
            Required.value("Mode.access", access);
            Required.value("Mode.attachment", attachment);
        }
    }

    /** One allocation that uses the volume. */
    public record Claim(AllocationId allocation, JobKey job, String group, boolean write) {
        /** Refuses null. */
        public Claim {
            Required.value("Claim.allocation", allocation);
            Required.value("Claim.job", job);
            Required.value("Claim.group", group);
        }
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a volume. Used by one thread. */
    public static final class Builder {
        private String namespace;
        private String id;
        private Kind kind;
        private String name;
        private String where;
        private boolean ready;
        private boolean readable;
        private boolean writable;
        private List<Mode> modes;
        private List<SortedMap<String, String>> topologies;
        private List<Claim> claims;

        private Builder(Volume start) {
            namespace = start.namespace;
            id = start.id;
            kind = start.kind;
            name = start.name;
            where = start.where;
            ready = start.ready;
            readable = start.readable;
            writable = start.writable;
            modes = start.modes;
            topologies = start.topologies;
            claims = start.claims;
        }

        public Builder namespace(String value) {
            namespace = value;
            return this;
        }

        public Builder id(String value) {
            id = value;
            return this;
        }

        public Builder kind(Kind value) {
            kind = value;
            return this;
        }

        public Builder name(String value) {
            name = value;
            return this;
        }

        public Builder where(String value) {
            where = value;
            return this;
        }

        public Builder ready(boolean value) {
            ready = value;
            return this;
        }

        public Builder readable(boolean value) {
            readable = value;
            return this;
        }

        public Builder writable(boolean value) {
            writable = value;
            return this;
        }

        public Builder modes(List<Mode> value) {
            modes = value;
            return this;
        }

        public Builder topologies(List<SortedMap<String, String>> value) {
            topologies = value;
            return this;
        }

        public Builder claims(List<Claim> value) {
            claims = value;
            return this;
        }

        public Volume build() {
            return new Volume(namespace, id, kind, name, where, ready, readable, writable, modes, topologies, claims);
        }
    }
}
