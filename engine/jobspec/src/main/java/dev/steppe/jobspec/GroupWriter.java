package dev.steppe.jobspec;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.VolumeAsk;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes what {@link GroupReader} reads. */
final class GroupWriter {
    private static final Set<String> OF_GROUP =
            Set.of("Name", "Count", "Constraints", "Affinities", "Spreads", "Meta", "Tasks", "MaxRunDuration");
    private static final Set<String> OF_DISK = Set.of("SizeMB", "Sticky", "Migrate");
    private static final Set<String> OF_NETWORK = Set.of("Mode", "ReservedPorts", "DynamicPorts");
    private static final Set<String> OF_VOLUME =
            Set.of("Name", "Type", "Source", "ReadOnly", "AccessMode", "AttachmentMode", "PerAlloc", "Sticky");
    private static final Set<String> OF_TASK =
            Set.of("Name", "Driver", "Constraints", "Affinities", "Env", "Meta", "Lifecycle", "Leader", "KillTimeout");
    private static final Set<String> OF_RESOURCES =
            Set.of("CPU", "Cores", "MemoryMB", "MemoryMaxMB", "SecretsMB", "Devices", "Networks");

    private final JsonGenerator out;
    private final ConditionWriter conditions;
    private final PolicyWriter policies;

    GroupWriter(JsonGenerator out, ConditionWriter conditions, JobType type) {
        this.out = out;
        this.conditions = conditions;
        policies = new PolicyWriter(out, type);
    }

    void group(TaskGroup group) throws IOException, OperatingFault {
        SortedMap<String, Json> kept = KeptFields.together(group.opaque(), group.loose(), OF_GROUP);
        out.writeStartObject();
        out.writeStringField("Name", group.name());
        out.writeNumberField("Count", group.count());
        conditions.constraints(group.constraints());
        conditions.preferences(group.preferences());
        conditions.texts("Meta", group.settings().spelledOut());
        policies.write(group, kept);
        out.writeObjectFieldStart("EphemeralDisk");
        out.writeNumberField("SizeMB", group.diskMb());
        out.writeBooleanField("Sticky", group.needs().stickyDisk());
        out.writeBooleanField("Migrate", group.needs().migrateDisk());
        JsonText.writeFields(KeptFields.part(kept, "EphemeralDisk", OF_DISK), out);
        out.writeEndObject();
        networks(group.needs().network(), kept.remove("Networks"));
        volumes(group.needs().volumes(), kept);
        out.writeArrayFieldStart("Tasks");
        for (Task task : group.tasks()) {
            task(task);
        }
        out.writeEndArray();
        JsonText.writeFields(kept, out);
        out.writeEndObject();
    }

    private void networks(NetworkAsk network, @Nullable Json kept) throws IOException {
        List<Json> rest = kept instanceof Json.Arr list ? list.items() : List.of();
        out.writeArrayFieldStart("Networks");
        if (!network.isNone() || !rest.isEmpty()) {
            out.writeStartObject();
            out.writeStringField("Mode", network.mode());
            ports("ReservedPorts", network.ports(), true);
            ports("DynamicPorts", network.ports(), false);
            if (!rest.isEmpty() && rest.get(0) instanceof Json.Obj first) {
                SortedMap<String, Json> fields = new TreeMap<>(first.fields());
                fields.keySet().removeAll(OF_NETWORK);
                JsonText.writeFields(fields, out);
            }
            out.writeEndObject();
        }
        for (int i = 1; i < rest.size(); i++) {
            out.writeStartObject();
            if (rest.get(i) instanceof Json.Obj other) {
                JsonText.writeFields(other.fields(), out);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private void ports(String name, List<NetworkAsk.Port> ports, boolean isStatic) throws IOException {
        out.writeArrayFieldStart(name);
        for (NetworkAsk.Port port : ports) {
            if (port.isStatic() == isStatic) {
                out.writeStartObject();
                out.writeStringField("Label", port.label());
                out.writeNumberField("Value", port.staticPort());
                out.writeNumberField("To", port.to());
                out.writeStringField("HostNetwork", port.hostNetwork());
                out.writeBooleanField("IgnoreCollision", port.ignoreCollision());
                out.writeEndObject();
            }
        }
        out.writeEndArray();
    }

    private void volumes(List<VolumeAsk> volumes, SortedMap<String, Json> kept) throws IOException {
        SortedMap<String, Json> rest = KeptFields.part(kept, "Volumes", Set.of());
        out.writeObjectFieldStart("Volumes");
        for (VolumeAsk volume : volumes) {
            out.writeObjectFieldStart(volume.name());
            out.writeStringField("Name", volume.name());
            out.writeStringField("Type", volume.kind().name().toLowerCase(Locale.ROOT));
            out.writeStringField("Source", volume.source());
            out.writeBooleanField("ReadOnly", volume.readOnly());
            out.writeStringField("AccessMode", volume.accessMode());
            out.writeStringField("AttachmentMode", volume.attachmentMode());
            out.writeBooleanField("PerAlloc", volume.perAllocation());
            out.writeBooleanField("Sticky", volume.sticky());
            JsonText.writeFields(KeptFields.part(rest, volume.name(), OF_VOLUME), out);
            out.writeEndObject();
        }
        out.writeEndObject();
    }

    private void task(Task task) throws IOException, OperatingFault {
        SortedMap<String, Json> kept = KeptFields.together(task.opaque(), task.loose(), OF_TASK);
        out.writeStartObject();
        out.writeStringField("Name", task.name());
        out.writeStringField("Driver", task.driver());
        conditions.constraints(task.constraints());
        conditions.affinities(task.affinities());
        conditions.texts("Env", task.env());
        conditions.texts("Meta", task.settings().spelledOut());
        TaskLife life = task.life();
        if (life.phase() != TaskLife.Phase.MAIN || life.sidecar()) {
            out.writeObjectFieldStart("Lifecycle");
            out.writeStringField("Hook", life.phase().name().toLowerCase(Locale.ROOT));
            out.writeBooleanField("Sidecar", life.sidecar());
            out.writeEndObject();
        }
        out.writeBooleanField("Leader", life.leader());
        out.writeNumberField("KillTimeout", PolicyWriter.nanos(life.killTimeoutMs()));
        out.writeObjectFieldStart("Resources");
        out.writeNumberField("CPU", task.cpuMhz());
        out.writeNumberField("Cores", task.needs().coreCount());
        out.writeNumberField("MemoryMB", task.memoryMb());
        out.writeNumberField("MemoryMaxMB", task.needs().memoryMaxMb());
        out.writeNumberField("SecretsMB", task.needs().secretsMb());
        devices(task.needs().devices());
        JsonText.writeFields(KeptFields.part(kept, "Resources", OF_RESOURCES), out);
        out.writeEndObject();
        JsonText.writeFields(kept, out);
        out.writeEndObject();
    }

    private void devices(List<DeviceAsk> devices) throws IOException {
        out.writeArrayFieldStart("Devices");
        for (DeviceAsk device : devices) {
            out.writeStartObject();
            out.writeStringField("Name", device.name());
            out.writeNumberField("Count", device.count());
            if (device.thousandths() != 0) {
                out.writeNumberField("Thousandths", device.thousandths());
            }
            conditions.constraints(device.constraints());
            conditions.affinities(device.affinities());
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
