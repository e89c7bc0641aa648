package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Estimates the heap that jobs and their parts keep, in bytes, with compressed references. Whatever a user can make
 * long is measured; fields of a fixed size are rounded up. Equal values have equal sizes.
 */
@Internal
public final class HeapSize {
    private static final int ARRAY_BYTES = 20;
    private static final int STRING_BYTES = 24;
    private static final int SMALL_RECORD_BYTES = 32;
    private static final int MAP_BYTES = 72;
    private static final int JOB_BYTES = 72;
    private static final int GROUP_BYTES = 320;
    private static final int TASK_BYTES = 128;
    private static final int SCHEDULE_BYTES = 1_024;
    /** The smallest region of the G1 collector. No array shares its end with the next region. */
    private static final long REGION_BYTES = 1 << 20;
    /** Shorter texts are not searched for characters that take two bytes. */
    private static final int SHORT_TEXT_CHARS = 128;

    private HeapSize() {}

    /**
     * The size of an array of so many bytes, with the part of its G1 region that arrays of this length leave unused.
     */
    public static long ofArray(long lengthBytes) {
        long bytes = ARRAY_BYTES + lengthBytes;
        if (bytes < REGION_BYTES / 32) {
            return bytes;
        }
        return bytes < REGION_BYTES ? REGION_BYTES / (REGION_BYTES / bytes) : (bytes / REGION_BYTES + 1) * REGION_BYTES;
    }

    public static long of(String text) {
        boolean isWide = false;
        for (int i = text.length() > SHORT_TEXT_CHARS ? text.length() : 0; i > 0 && !isWide; i--) {
            isWide = text.charAt(i - 1) > 0xff;
        }
        return text.isEmpty() ? 0 : STRING_BYTES + ofArray(isWide ? 2L * text.length() : text.length());
    }

    public static long of(Opaque fields) {
        return fields.lengthBytes() == 0 ? 0 : STRING_BYTES + ofArray(fields.lengthBytes());
    }

    /** A map with its keys, and with its values if they are texts. */
    public static long of(Map<String, ?> map) {
        if (map.isEmpty()) {
            return 0;
        }
        long bytes = MAP_BYTES;
        for (Map.Entry<String, ?> entry : map.entrySet()) {
            bytes += 2 * Integer.BYTES + of(entry.getKey()) + (entry.getValue() instanceof String text ? of(text) : 0);
        }
        return bytes;
    }

    /** The labels and settings of a record, without the values that are also components of the record. */
    public static long ofSettings(Meta meta) {
        return of(meta)
                + (meta.fields().isEmpty()
                        ? 0
                        : 2L * SMALL_RECORD_BYTES + meta.hidden().heapBytes());
    }

    /** A list of small records, each of which also keeps what {@code contents} measures. */
    public static <T> long of(List<T> records, ToLongFunction<T> contents) {
        long bytes = 0;
        for (int i = 0; i < records.size(); i++) {
            bytes += SMALL_RECORD_BYTES + contents.applyAsLong(records.get(i));
        }
        return bytes;
    }

    /** The size of the amounts without their names, which are shared. */
    public static long of(NamedAmounts amounts) {
        return amounts.isEmpty() ? 0 : SMALL_RECORD_BYTES + 2 * ARRAY_BYTES + 12L * amounts.size();
    }

    private static long of(Coordination coordination) {
        if (coordination.equals(Coordination.NONE)) {
            return 0;
        }
        long idCount = (long) coordination.afterSuccess().size()
                + coordination.afterEnd().size();
        return 4 * SMALL_RECORD_BYTES
                + 2 * Integer.BYTES * idCount
                + ofTexts(coordination.afterSuccess())
                + ofTexts(coordination.afterEnd());
    }

    /** The size of a job that shares nothing with other jobs, without its key. */
    public static long of(Job job) {
        return withoutGroups(job) + ofGroups(job);
    }

    /** The part of a job that its siblings from the same template may not share, without its key. */
    public static long withoutGroups(Job job) {
        Multiregion multiregion = job.multiregion();
        Lineage.Periodic periodic = job.lineage().periodic();
        Lineage.Parameterized parameters = job.lineage().parameterized();
        return JOB_BYTES
                + (job.name().equals(job.key().id()) ? 0 : of(job.name()))
                + ofSettings(job.settings())
                + of(job.coordination())
                + of(job.opaque())
                + ofTexts(job.datacenters())
                + ofConditions(job.constraints(), job.preferences())
                + (multiregion == null ? 0 : ofRegions(multiregion))
                + (periodic == null ? 0 : of(periodic.crons(), HeapSize::ofCron))
                + (parameters == null ? 0 : ofTexts(parameters.metaRequired()) + ofTexts(parameters.metaOptional()));
    }

    public static long ofGroups(Job job) {
        return of(job.groups(), HeapSize::ofGroup);
    }

    /** The leader keeps each expression parsed: sets of bits, and objects for parts such as {@code 5L}. */
    private static long ofCron(String cron) {
        return of(cron) + SCHEDULE_BYTES + (long) SMALL_RECORD_BYTES * cron.length();
    }

    private static long ofGroup(TaskGroup group) {
        return GROUP_BYTES
                + of(group.name())
                + ofSettings(group.settings())
                + of(group.opaque())
                + of(group.loose())
                + ofConditions(group.constraints(), group.preferences())
                + of(group.needs().network().ports(), port -> of(port.label()) + of(port.hostNetwork()))
                + of(group.needs().volumes(), volume -> of(volume.name()) + of(volume.source()))
                + of(group.tasks(), HeapSize::ofTask);
    }

    private static long ofTask(Task task) {
        return TASK_BYTES
                + of(task.name())
                + of(task.driver())
                + of(task.env())
                + ofSettings(task.settings())
                + of(task.amounts())
                + of(task.limits())
                + of(task.opaque())
                + of(task.loose())
                + ofConditions(task.constraints(), task.affinities())
                + of(
                        task.needs().devices(),
                        device -> of(device.name()) + ofConditions(device.constraints(), device.affinities()));
    }

    private static long ofRegions(Multiregion multiregion) {
        Multiregion.Replaced replaced = multiregion.replaced();
        return of(multiregion.unscaledCounts())
                + (replaced == null ? 0 : of(replaced.meta()) + ofTexts(replaced.datacenters()))
                + of(
                        multiregion.regions(),
                        region -> of(region.name()) + of(region.meta()) + ofTexts(region.datacenters()));
    }

    private static long ofConditions(List<Constraint> constraints, Preferences preferences) {
        return ofConditions(constraints, preferences.affinities())
                + of(
                        preferences.spreads(),
                        spread -> of(spread.attribute()) + of(spread.shares(), share -> of(share.value())));
    }

    private static long ofConditions(List<Constraint> constraints, List<Affinity> affinities) {
        return of(constraints, HeapSize::ofCondition) + of(affinities, affinity -> ofCondition(affinity.condition()));
    }

    private static long ofCondition(Constraint condition) {
        return of(condition.left()) + of(condition.operand()) + of(condition.right());
    }

    private static long ofTexts(List<String> texts) {
        long bytes = 0;
        for (int i = 0; i < texts.size(); i++) {
            bytes += of(texts.get(i));
        }
        return bytes;
    }
}
