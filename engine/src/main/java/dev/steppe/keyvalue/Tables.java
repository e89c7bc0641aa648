package dev.steppe.keyvalue;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.ReportMessages;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.StateReads;

/** The tables whose values are not records. A table whose values are a record is defined in that record. */
public final class Tables {
    /** Variables, encrypted by the agent, whose first byte is a version. They keep their namespace from deletion. */
    public static final KeyValueTable<NamespacedName, Opaque> VARIABLES =
            new KeyValueTable<>("variable/", NamespacedName.CODEC, RowCodec.BYTES, KeyValueTable.Owner.none());

    /** The keys that sign workload identities, by id. The agent encodes them, and encrypts their private part. */
    public static final KeyValueTable<String, Opaque> SIGNING_KEYS =
            new KeyValueTable<>("signing-key/", KeyCodec.NAME, RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * Where each server has its HTTP API, {@code HOST:PORT} by member id. Members are not part of the state, so it is
     * the leader's autopilot that removes the row of a former member.
     */
    public static final KeyValueTable<Integer, String> SERVER_ADDRESSES = new KeyValueTable<>(
            "operator/http/",
            new KeyCodec<>(String::valueOf, text -> (int) KeyCodec.numberOf(text)),
            RowCodec.TEXT,
            KeyValueTable.Owner.none());

    /**
     * The non-voting servers by member id, each a row without a value. The leader's autopilot removes the row of a
     * former member.
     */
    public static final KeyValueTable<Integer, Opaque> NON_VOTERS = new KeyValueTable<>(
            "operator/non-voting/", SERVER_ADDRESSES.keys(), RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * How many bytes of its heap each server of a group gives to the state, by member id. The leader's autopilot
     * removes the row of a former member.
     */
    public static final KeyValueTable<Integer, Long> STATE_BUDGETS = new KeyValueTable<>(
            "operator/state-budget/",
            SERVER_ADDRESSES.keys(),
            RowCodec.json(1, bytes -> new JsonFields().put("Bytes", bytes), fields -> fields.number("Bytes")),
            KeyValueTable.Owner.none());

    /** The servers that keep an archive of collected allocations, in the form of {@link #NON_VOTERS}. */
    public static final KeyValueTable<Integer, Opaque> ARCHIVING_SERVERS = new KeyValueTable<>(
            "operator/archiving/", SERVER_ADDRESSES.keys(), RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * The states of an allocation's tasks as levels below 4 store them, in the JSON of the HTTP API. The allocation
     * owns the row. {@link StateReads#taskStates} reads the states of every level.
     */
    public static final KeyValueTable<AllocationId, String> TASK_STATES = new KeyValueTable<>(
            TaskStateKeys.PREFIX,
            new KeyCodec<>(AllocationId::toString, text -> TaskStateKeys.allocationOf(TaskStateKeys.PREFIX + text)),
            RowCodec.TEXT,
            (state, id, row) -> state.allocation(id) == null);

    /**
     * The last reported message of an allocation, which owns the row, as levels below 5 store it.
     * {@link StateReads#reportMessage} reads the messages of every level.
     */
    public static final KeyValueTable<AllocationId, String> REPORT_MESSAGES =
            new KeyValueTable<>(ReportMessages.KEY_PREFIX, TASK_STATES.keys(), RowCodec.TEXT, TASK_STATES.owner());

    /** One row without a value, whose key is the empty text: the region has declared its namespaces. */
    public static final KeyValueTable<String, Opaque> NAMESPACES_DECLARED = new KeyValueTable<>(
            "operator/namespaces-declared", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    /** One row without a value, whose key is the empty text. Its indexes are those of the scheduler configuration. */
    public static final KeyValueTable<String, Opaque> SCHEDULER_CONFIGURED = new KeyValueTable<>(
            "operator/scheduler-configured", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * One row without a value, whose key is the empty text. The entry that took over jobs from a level without the
     * sweep wrote it; a region that never had such jobs has no row.
     */
    public static final KeyValueTable<String, Opaque> SWEPT_SINCE =
            new KeyValueTable<>("operator/swept-since", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * One row without a value, whose key is the empty text: under ACLs, templates read only what the identities of
     * their tasks are granted. A new region begins with it.
     */
    public static final KeyValueTable<String, Opaque> STRICT_TEMPLATES = new KeyValueTable<>(
            "operator/strict-templates", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    private Tables() {}
}
