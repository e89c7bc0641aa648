package dev.steppe.hcl;

import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclBody.Block;
import dev.steppe.text.DurationText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A section of a configuration file, such as <code>server { … }</code>. A setting of the wrong type is recorded as a
 * problem of the document and replaced by the value for its absence.
 */
public final class HclSection {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final Map<String, Boolean> FLAGS = Map.of("true", true, "1", true, "false", false, "0", false);

    private final HclDocument document;
    private final HclBody body;
    private final String path;
    private final List<String> labels;
    private final TreeSet<String> requested = new TreeSet<>();
    private final Map<String, List<HclSection>> opened = new TreeMap<>();

    /** Whether it was read as a map, in which the last value of a key applies. */
    private boolean isMap;

    HclSection(HclDocument document, HclBody body, String path, List<String> labels) {
        this.document = document;
        this.body = body;
        this.path = path;
        this.labels = labels;
    }

    /** The section in the file, such as {@code client.host_volume}; empty for the root. */
    public String path() {
        return path;
    }

    /** The labels of the section, such as the name of a volume. */
    public List<String> labels() {
        return labels;
    }

    /** Whether the setting or section {@code name} is in the file. */
    public boolean has(String name) {
        requested.add(name);
        return body.attributes().containsKey(name)
                || body.blocks().stream().anyMatch(block -> block.type().equals(name));
    }

    /** Where {@code name} is set, as {@code FILE:LINE}; empty if it is absent. */
    public String source(String name) {
        Attribute attribute = body.attribute(name);
        Place place = attribute == null
                ? body.blocks().stream()
                        .filter(block -> block.type().equals(name))
                        .map(Block::place)
                        .findFirst()
                        .orElse(null)
                : attribute.place();
        return place == null ? "" : document.file() + ":" + place.line();
    }

    /** A text. */
    public String text(String name, String whenAbsent) {
        HclValue value = value(name);
        String text = value == null ? null : Conversion.text(value);
        return text != null ? text : absent(name, value, "a text", whenAbsent);
    }

    /** Whether the setting {@code name} has a value that {@link #text} accepts. */
    public boolean hasText(String name) {
        HclValue value = value(name);
        return value != null && Conversion.text(value) != null;
    }

    /** A flag, possibly in quotes; also 1 or 0. */
    public boolean flag(String name, boolean whenAbsent) {
        HclValue value = value(name);
        String text = value == null ? null : Conversion.text(value);
        Boolean flag = text == null ? null : FLAGS.get(text.toLowerCase(Locale.ROOT));
        return flag != null ? flag : absent(name, value, "true or false", whenAbsent);
    }

    /** A whole number from {@code least} to {@code most}. */
    public long whole(String name, long least, long most, long whenAbsent) {
        HclValue value = value(name);
        BigDecimal number = value == null ? null : number(value);
        if (number != null
                && number.stripTrailingZeros().scale() <= 0
                && number.compareTo(BigDecimal.valueOf(least)) >= 0
                && number.compareTo(BigDecimal.valueOf(most)) <= 0) {
            return number.longValueExact();
        }
        return absent(name, value, "a whole number from " + least + " to " + most, whenAbsent);
    }

    private static @Nullable BigDecimal number(HclValue value) {
        if (value instanceof HclValue.Text text && text.value().startsWith("0x")) {
            try {
                return BigDecimal.valueOf(Long.decode(text.value()));
            } catch (NumberFormatException e) {
                return null;
            }
        }
        return Conversion.number(value);
    }

    /** A time such as {@code 30s}, in milliseconds. */
    public long timeMs(String name, long whenAbsentMs) {
        HclValue value = value(name);
        long nanos = value instanceof HclValue.Text text ? DurationText.nanosOf(text.value()) : -1;
        return nanos >= 0 ? nanos / NANOS_PER_MILLI : absent(name, value, "a time such as 30s or 1h30m", whenAbsentMs);
    }

    /** A list of texts; empty if it is absent. */
    public List<String> texts(String name) {
        HclValue value = value(name);
        List<String> texts = new ArrayList<>();
        if (value instanceof HclValue.Sequence list) {
            for (HclValue item : list.items()) {
                String text = Conversion.text(item);
                texts.add(text != null ? text : absent(name, item, "a list of texts", ""));
            }
            return texts;
        }
        return absent(name, value, "a list of texts", texts);
    }

    /** Texts by name, as a map or a section; empty if there are none. */
    public SortedMap<String, String> textMap(String name) {
        SortedMap<String, String> texts = new TreeMap<>();
        for (HclSection section : sections(name)) {
            section.isMap = true;
            for (String key : section.body.attributes().keySet()) {
                texts.put(key, section.text(key, ""));
            }
        }
        return texts;
    }

    /**
     * As {@link #textMap}, with anything inside: the settings of an inner section have its name and a dot before
     * theirs, and the items of a list are joined by commas.
     */
    public SortedMap<String, String> flatMap(String name) {
        SortedMap<String, String> texts = new TreeMap<>();
        sections(name).forEach(section -> section.flatten("", texts));
        return texts;
    }

    private void flatten(String prefix, SortedMap<String, String> texts) {
        isMap = true;
        TreeSet<String> inner = new TreeSet<>();
        body.blocks().forEach(block -> inner.add(block.type()));
        for (String key : body.attributes().keySet()) {
            HclValue value = value(key);
            HclValue first =
                    value instanceof HclValue.Sequence list && !list.items().isEmpty()
                            ? list.items().get(0)
                            : value;
            if (first instanceof HclValue.Mapping) {
                inner.add(key);
            } else if (value != null) {
                texts.put(
                        prefix + key,
                        value instanceof HclValue.Sequence ? String.join(",", texts(key)) : text(key, ""));
            }
        }
        for (String key : inner) {
            for (HclSection section : sections(key)) {
                StringBuilder innerPrefix = new StringBuilder(prefix + key + ".");
                section.labels.forEach(label -> innerPrefix.append(label).append('.'));
                section.flatten(innerPrefix.toString(), texts);
            }
        }
    }

    /** Takes everything in this section as known, without reading it. */
    public void skipContent() {
        requested.addAll(body.attributes().keySet());
        body.blocks().forEach(block -> requested.add(block.type()));
    }

    /** Where this section begins, as {@code FILE:LINE}. */
    public String source() {
        return document.file() + ":" + body.place().line();
    }

    /** The section {@code name}; an empty one if it is absent. A second one of the same name is a problem. */
    public HclSection section(String name) {
        List<HclSection> sections = sections(name);
        if (sections.size() > 1) {
            problem(sections.get(1).body.place(), pathOf(name) + " stands here twice; put all into one");
        }
        return sections.isEmpty()
                ? new HclSection(document, HclDocument.emptyAt(body.place()), pathOf(name), List.of())
                : sections.get(0);
    }

    /** All sections {@code name}: blocks, or the maps of a setting. */
    public List<HclSection> sections(String name) {
        requested.add(name);
        List<HclSection> known = opened.get(name);
        if (known != null) {
            return known;
        }
        List<HclSection> sections = new ArrayList<>();
        for (Block block : body.blocks()) {
            if (block.type().equals(name)) {
                List<String> own =
                        block.labels().stream().map(HclBody.Label::text).toList();
                sections.add(new HclSection(document, block.body(), pathOf(name), own));
            }
        }
        Attribute attribute = body.attribute(name);
        if (attribute != null) {
            add(sections, attribute.value(), pathOf(name), List.of());
        }
        opened.put(name, sections);
        return sections;
    }

    /**
     * All sections {@code name} that have a label, as <code>host_volume "data" { … }</code>. In a map, the label is the
     * key, and in a block without a label the type of an inner block.
     */
    public List<HclSection> labelled(String name) {
        List<HclSection> labelled = new ArrayList<>();
        for (HclSection section : sections(name)) {
            if (!section.labels.isEmpty()) {
                labelled.add(section);
                continue;
            }
            for (Attribute field : section.body.attributes().values()) {
                section.requested.add(field.name());
                labelled.addAll(section.opened.computeIfAbsent(field.name(), label -> {
                    List<HclSection> inner = new ArrayList<>();
                    add(inner, field.value(), section.path, List.of(label));
                    return inner;
                }));
            }
            for (String label :
                    section.body.blocks().stream().map(Block::type).distinct().toList()) {
                section.requested.add(label);
                labelled.addAll(section.opened.computeIfAbsent(label, section::blocksLabelledByType));
            }
        }
        return labelled;
    }

    private List<HclSection> blocksLabelledByType(String type) {
        return body.blocks().stream()
                .filter(block -> block.type().equals(type))
                .map(block -> new HclSection(document, block.body(), path, List.of(type)))
                .toList();
    }

    /** Adds the section that {@code value} writes as a map, or those of a list of maps. */
    private void add(List<HclSection> sections, Expression value, String at, List<String> own) {
        for (Expression map : value instanceof Expression.Items list ? list.items() : List.of(value)) {
            try {
                sections.add(new HclSection(document, HclDocument.bodyOf(map), at, own));
            } catch (HclFault fault) {
                problem(fault.place(), at + ": " + fault.message());
            }
        }
    }

    /** Records that the setting {@code name} is wrong; the message goes on after its name. */
    public void problem(String name, String violation) {
        Attribute attribute = body.attribute(name);
        problem(attribute == null ? body.place() : attribute.value().place(), pathOf(name) + " " + violation);
    }

    private void problem(Place place, String message) {
        document.add(new HclFault(place, message));
    }

    private String pathOf(String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    private @Nullable HclValue value(String name) {
        requested.add(name);
        Attribute attribute = body.attribute(name);
        if (attribute == null) {
            return null;
        }
        try {
            HclValue value = document.value(attribute.value());
            return value instanceof HclValue.Null ? null : value;
        } catch (HclFault fault) {
            problem(fault.place(), pathOf(name) + ": " + fault.message());
            return null;
        }
    }

    private <T> T absent(String name, @Nullable HclValue value, String wanted, T whenAbsent) {
        if (value != null) {
            problem(name, "is " + Excerpt.of(value) + "; it must be " + wanted);
        }
        return whenAbsent;
    }

    /** Adds a problem for each name that was never requested, here and in the sections that were read. */
    void addUnknown(List<HclProblem> problems) {
        if (!isMap) {
            body.overridden()
                    .forEach(earlier -> problems.add(HclProblem.of(document.file(), HclFile.setTwice(body, earlier))));
        }
        body.attributes().values().forEach(attribute -> addUnknown(attribute.name(), attribute.place(), problems));
        body.blocks().forEach(block -> addUnknown(block.type(), block.place(), problems));
        opened.values().forEach(sections -> sections.forEach(section -> section.addUnknown(problems)));
    }

    private void addUnknown(String name, Place place, List<HclProblem> problems) {
        if (!requested.contains(name)) {
            String message = (path.isEmpty() ? "The file" : path) + " has no setting " + Excerpt.of(name)
                    + NearestName.advice(name, requested, "remove it");
            problems.add(new HclProblem(document.file(), place, message));
        }
    }
}
