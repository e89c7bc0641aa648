package dev.steppe.hcl;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of a file or block.
 *
 * @param attributes by name, in the order of the file
 * @param place of the block; of a file its first character
 * @param overridden the attributes that a later one of the same name has replaced; only a configuration file has any
 */
public record HclBody(Map<String, Attribute> attributes, List<Block> blocks, Place place, List<Attribute> overridden) {
    /** A body in which no name is set twice. */
    public HclBody(Map<String, Attribute> attributes, List<Block> blocks, Place place) {
        this(attributes, blocks, place, List.of());
    }

    /** {@code name = value}. */
    public record Attribute(String name, Expression value, Place place) {}

    /** <code>type "label" { … }</code>. */
    public record Block(String type, List<Label> labels, HclBody body, Place place) {}

    /** A label of a block. */
    public record Label(String text, Place place) {}

    /** The attribute {@code name}; null if absent. */
    public @Nullable Attribute attribute(String name) {
        return attributes.get(name);
    }
}
