package dev.steppe.capacity;

import dev.steppe.model.job.Resources;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;

/**
 * The dimensions of resources, in the order in which they are checked
 * ({@code engine/docs/reference/feasibility.md#what-must-fit}).
 */
public enum Dimension {
    CPU("cpu", "MHz of CPU"),
    MEMORY("memory", "MiB of memory"),
    DISK("disk", "MiB of disk");

    private final String text;
    private final String unit;

    @SuppressWarnings("ImmutableEnumChecker") // A reason never changes.
    private final CodedReason shortage;

    Dimension(String text, String unit) {
        this.text = text;
        this.unit = unit;
        shortage = ReasonCode.RESOURCE.with(text);
    }

    /** The reason of a node that has too little of it. */
    public CodedReason shortage() {
        return shortage;
    }

    /** The unit of the dimension's amounts, as in "404 MiB of memory". */
    public String unit() {
        return unit;
    }

    /** The name shown to operators. */
    public String text() {
        return text;
    }

    /** The amount of this dimension in {@code resources}, MHz or MiB. */
    public int of(Resources resources) {
        return switch (this) {
            case CPU -> resources.cpuMhz();
            case MEMORY -> resources.memoryMb();
            case DISK -> resources.diskMb();
        };
    }
}
