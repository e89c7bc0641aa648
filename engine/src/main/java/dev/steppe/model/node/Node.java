package dev.steppe.model.node;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Meta;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.SpecSettings;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node as its client registered it.
 *
 * @param id unique in the region, not empty
 * @param name display name
 * @param datacenter matched by the job's datacenter globs
 * @param nodeClass free text for operators and constraints
 * @param attributes fingerprinted by the client, {@code ${attr.…}}
 * @param meta set by the operator, {@code ${meta.…}}; it also spells the amounts, and JSON carries them so
 * @param capacity allocatable resources: total less reserved
 * @param nodePool pool that it belongs to; never {@code all}
 * @param equipment what it offers besides CPU, memory and disk
 * @param amounts the {@linkplain NamedAmounts named amounts} that it has for allocations
 */
public record Node(
        String id,
        String name,
        String datacenter,
        String nodeClass,
        SortedMap<String, String> attributes,
        SortedMap<String, String> meta,
        Resources capacity,
        String nodePool,
        Equipment equipment,
        @JsonIgnore NamedAmounts amounts) {
    /**
     * The attribute that binds a node to the certificate of its client, {@code sched://CLUSTER/REGION/client/NUMBER}:
     * the number in it. The clients of other certificates are refused when they speak for the node.
     */
    public static final String CLIENT_ATTRIBUTE = "unique.client.number";

    /** The attribute that names where the node's client has the HTTP API, {@code HOST:PORT}. */
    public static final String ADDRESS_ATTRIBUTE = "unique.advertise.address";

    /**
     * The attribute that tells the machine and directory of a client from others that have a copy of its node id. While
     * a node has it, a registration with another value is refused, unless the node is down and keeps its name.
     */
    public static final String INSTANCE_ATTRIBUTE = "unique.client.instance";

    /** A node in the default pool without special equipment. */
    public Node(
            String id,
            String name,
            String datacenter,
            String nodeClass,
            SortedMap<String, String> attributes,
            SortedMap<String, String> meta,
            Resources capacity) {
        this(id, name, datacenter, nodeClass, attributes, meta, capacity, Job.DEFAULT_POOL, Equipment.PLAIN);
    }

    /**
     * Takes ordered copies; rejects an empty id or datacenter. An amount that {@code meta} spells overrides the one
     * given; null gives none.
     */
    public Node(
            String id,
            String name,
            String datacenter,
            String nodeClass,
            SortedMap<String, String> attributes,
            SortedMap<String, String> meta,
            Resources capacity,
            String nodePool,
            Equipment equipment,
            @Nullable NamedAmounts amounts) {
        this.id = Required.value("Node.id", id);
        this.name = Required.value("Node.name", name);
        this.datacenter = Required.value("Node.datacenter", datacenter);
        this.nodeClass = Required.value("Node.nodeClass", nodeClass);
        this.capacity = Required.value("Node.capacity", capacity);
        this.nodePool = Required.value("Node.nodePool", nodePool);
        this.equipment = Required.value("Node.equipment", equipment);
        if (id.isEmpty() || datacenter.isEmpty()) {
            throw new IllegalArgumentException(
                    "a node needs an id and a datacenter: '" + id + "', '" + datacenter + "'");
        }
        this.attributes = Required.map("Node.attributes", attributes);
        Meta settings = SpecSettings.NODE.read("Node.meta", meta);
        if (amounts != null && !amounts.isEmpty()) {
            settings = settings.withComponent(SpecSettings.NODE_AMOUNTS, amounts.toMap());
        }
        this.meta = settings;
        this.amounts = NamedAmounts.of(settings.valueOf(SpecSettings.NODE_AMOUNTS));
    }

    /** A node with the amounts that {@code meta} spells. */
    public Node(
            String id,
            String name,
            String datacenter,
            String nodeClass,
            SortedMap<String, String> attributes,
            SortedMap<String, String> meta,
            Resources capacity,
            String nodePool,
            Equipment equipment) {
        this(id, name, datacenter, nodeClass, attributes, meta, capacity, nodePool, equipment, null);
    }

    /** A node without class, attributes or meta, whose name is its id. */
    public static Node of(String id, String datacenter, Resources capacity) {
        return new Node(id, id, datacenter, "", new TreeMap<>(), new TreeMap<>(), capacity);
    }

    /** The same node with this value of {@code ${meta.KEY}}. */
    public Node withMeta(String key, String value) {
        SortedMap<String, String> all = new TreeMap<>(meta);
        all.put(Required.value("key", key), value);
        return toBuilder().meta(all).build();
    }

    /** The same node, which has so much of a {@linkplain NamedAmounts named amount}. */
    public Node withAmount(String amountName, long amount) {
        return toBuilder()
                .meta(AmountRules.spelledIn(meta, SpecSettings.NODE_AMOUNTS, amountName, amount))
                .build();
    }

    /** Its labels and optional fields. */
    @Internal
    public Meta settings() {
        return (Meta) meta;
    }

    /** The same node with exactly these labels and optional fields. */
    @Internal
    public Node withSettings(Meta settings) {
        return new Node(id, name, datacenter, nodeClass, attributes, settings, capacity, nodePool, equipment, null);
    }

    /** The names of its amounts, also of those that are 0. */
    @Internal
    public Set<String> amountNames() {
        return settings().valueOf(SpecSettings.NODE_AMOUNTS).keySet();
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a node. Used by one thread. */
    public static final class Builder {
        private String id;
        private String name;
        private String datacenter;
        private String nodeClass;
        private SortedMap<String, String> attributes;
        private Meta meta;
        private Resources capacity;
        private String nodePool;
        private Equipment equipment;
        private NamedAmounts amounts;

        private Builder(Node start) {
            id = start.id;
            name = start.name;
            datacenter = start.datacenter;
            nodeClass = start.nodeClass;
            attributes = start.attributes;
            meta = start.settings();
            capacity = start.capacity;
            nodePool = start.nodePool;
            equipment = start.equipment;
            amounts = start.amounts;
        }

        public Builder id(String value) {
            id = value;
            return this;
        }

        public Builder name(String value) {
            name = value;
            return this;
        }

        public Builder datacenter(String value) {
            datacenter = value;
            return this;
        }

        public Builder nodeClass(String value) {
            nodeClass = value;
            return this;
        }

        public Builder attributes(SortedMap<String, String> value) {
            attributes = value;
            return this;
        }

        /** Replaces the labels. Amounts stay, except those that {@code value} spells anew. */
        public Builder meta(SortedMap<String, String> value) {
            meta = meta.withEntries("Node.meta", value);
            return this;
        }

        public Builder capacity(Resources value) {
            capacity = value;
            return this;
        }

        public Builder nodePool(String value) {
            nodePool = value;
            return this;
        }

        public Builder equipment(Equipment value) {
            equipment = value;
            return this;
        }

        /** Replaces all amounts, also those that the meta spells so far. */
        public Builder amounts(NamedAmounts value) {
            if (!NamedAmounts.of(meta.valueOf(SpecSettings.NODE_AMOUNTS)).equals(Required.value("amounts", value))) {
                meta = meta.withEntries("Node.meta", meta.labels());
            }
            amounts = value;
            return this;
        }

        public Node build() {
            return new Node(id, name, datacenter, nodeClass, attributes, meta, capacity, nodePool, equipment, amounts);
        }
    }
}
