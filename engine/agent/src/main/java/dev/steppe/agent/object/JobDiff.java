package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The difference between two versions of a job. The {@code type} of each part is one of the constants. */
@Schema("JobDiff")
public record JobDiff(@JsonUnwrapped Content content, String id, List<OfGroup> taskGroups, String type) {
    public static final String NONE = "None";
    public static final String ADDED = "Added";
    public static final String DELETED = "Deleted";
    public static final String EDITED = "Edited";

    /** The plain values and the nested objects of a part. */
    public record Content(
            List<OfField> fields,
            @Schema(shape = OfObject.class) List<Object> objects) {}

    /** {@code updates} counts what a plan would do with the group's allocations. */
    @Schema("GroupDiff")
    public record OfGroup(
            @JsonUnwrapped Content content,
            String name,
            List<OfTask> tasks,
            String type,
            @Nullable Map<String, Integer> updates) {}

    /** {@code annotations} name the effect on running allocations. */
    @Schema("TaskDiff")
    public record OfTask(
            @JsonUnwrapped Content content,
            String name,
            String type,
            @Nullable List<String> annotations) {}

    /** A block. */
    @Schema("ObjectDiff")
    public record OfObject(@JsonUnwrapped Content content, String name, String type) {}

    /** A list of plain values: the fields of {@link OfObject} in another order, without nested objects. */
    public record OfList(List<OfField> fields, String name, List<Object> objects, String type) {}

    /** A plain value; empty on the side that does not have it. */
    @Schema("FieldDiff")
    public record OfField(
            String type,
            String name,
            String old,
            @JsonProperty("New") String now,
            @Nullable List<String> annotations) {}
}
