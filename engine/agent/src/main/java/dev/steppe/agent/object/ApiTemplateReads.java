package dev.steppe.agent.object;

import java.util.List;

/**
 * Whether templates read only what the identities of their tasks are granted, and the tasks that read more.
 *
 * @param ungranted the reads that a region which is not strict tolerates, and a strict one refuses
 */
@Schema("TemplateReads")
public record ApiTemplateReads(boolean strict, List<Read> ungranted) {
    /**
     * A read of one task.
     *
     * @param source {@code named}, {@code computed} or {@code file}
     * @param path empty unless a template names it
     */
    @Schema("TemplateRead")
    public record Read(String namespace, String job, String group, String task, String source, String path) {}
}
