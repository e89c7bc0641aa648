package dev.steppe.agent.config;

import dev.steppe.agent.config.ConfigSources.DirectSetting;
import dev.steppe.hcl.HclSection;
import dev.steppe.jobspec.PortText;
import dev.steppe.model.node.Equipment.PortRange;
import dev.steppe.text.DurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** A section of the configuration, with what all files, the environment and options say about it. */
final class ConfigSection {
    private final ConfigSources sources;
    private final String path;
    /** The last one that has a setting wins. */
    private final List<HclSection> layers;

    ConfigSection(ConfigSources sources, String path, List<HclSection> layers) {
        this.sources = sources;
        this.path = path;
        this.layers = layers;
    }

    /** The variables of the agent's environment. */
    Map<String, String> environment() {
        return sources.environment();
    }

    private String pathOf(String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    private <T> T value(String name, T whenAbsent, Function<HclSection, T> read) {
        return value(name, whenAbsent, read, String::valueOf);
    }

    private <T> T value(String name, T whenAbsent, Function<HclSection, T> read, Function<T, String> shown) {
        T value = whenAbsent;
        String source = "default";
        for (HclSection layer : layers) {
            if (layer.has(name)) {
                value = read.apply(layer);
                source = layer.source(name);
            }
        }
        DirectSetting override = sources.override(pathOf(name), name);
        if (override != null) {
            value = read.apply(override.section());
            source = override.source();
        }
        sources.record(new Setting(pathOf(name), shown.apply(value), source));
        return value;
    }

    String text(String name, String whenAbsent) {
        return value(name, whenAbsent, layer -> layer.text(name, whenAbsent));
    }

    /** A text that is never shown. */
    String secret(String name, String whenAbsent) {
        return value(name, whenAbsent, layer -> layer.text(name, whenAbsent), text -> text.isEmpty() ? "" : "(hidden)");
    }

    boolean flag(String name, boolean whenAbsent) {
        return value(name, whenAbsent, layer -> layer.flag(name, whenAbsent));
    }

    int whole(String name, int least, int most, int whenAbsent) {
        return value(name, whenAbsent, layer -> (int) layer.whole(name, least, most, whenAbsent));
    }

    List<String> texts(String name) {
        return value(name, List.of(), layer -> layer.texts(name));
    }

    SortedMap<String, String> textMap(String name) {
        return value(name, new TreeMap<>(), layer -> layer.textMap(name));
    }

    /** A {@linkplain HclSection#flatMap map} to which each file adds its keys. */
    SortedMap<String, String> mergedMap(String name) {
        SortedMap<String, String> merged = new TreeMap<>();
        return value(name, merged, layer -> {
            merged.putAll(layer.flatMap(name));
            return merged;
        });
    }

    /** A time such as {@code 30s}, in milliseconds. */
    long timeMs(String name, long whenAbsentMs) {
        boolean hasDefault = whenAbsentMs > 0 && whenAbsentMs < Long.MAX_VALUE;
        String shownDefault = hasDefault ? DurationText.ofMillis(whenAbsentMs) : "";
        String text = value(name, "", layer -> layer.text(name, ""), given -> given.isEmpty() ? shownDefault : given);
        long nanos = DurationText.nanosOf(text);
        if (nanos < 0 && !text.isEmpty()) {
            problem(name, "is " + text + "; it must be a time such as 30s or 1h30m");
        }
        return nanos < 0 || text.isEmpty() ? whenAbsentMs : TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    /**
     * A text that released agents accept with any value; empty if the default applies. An invalid value therefore stops
     * no agent, unless it is given as an option: it is recorded as a warning that fails a validation.
     *
     * @param expected describes the valid values
     */
    String lenientText(String name, String shownDefault, Predicate<String> isValid, String expected) {
        String text = value(name, "", layer -> layer.hasText(name) ? layer.text(name, "") : "no text");
        if (isValid.test(text)) {
            return text;
        }
        String violation = "is " + text + "; it must be " + expected;
        if (!text.isEmpty() && sources.isOption(pathOf(name))) {
            problem(name, violation);
        } else if (!text.isEmpty()) {
            sources.warnOfInvalid(located(name, violation + ". An agent uses the default, " + shownDefault));
        }
        sources.record(new Setting(pathOf(name), shownDefault, "default"));
        return "";
    }

    /** Ports or cores, written as {@code 22,80,8500-8600}. */
    List<PortRange> ranges(String name) {
        String text = text(name, "");
        List<PortRange> ranges = PortText.parse(text);
        if (ranges == null) {
            problem(name, "is " + text + "; write numbers such as 22,80,8500-8600");
        }
        return ranges == null ? List.of() : ranges;
    }

    /** Whether a file has the setting {@code name}, and nothing has read it. From now on it is a known name. */
    boolean isUnread(String name) {
        boolean isPresent = false;
        for (HclSection layer : layers) {
            isPresent |= layer.has(name);
        }
        return isPresent && !sources.isRead(pathOf(name));
    }

    /** Warns of the setting {@code name} if it {@link #isUnread}, and returns whether it did. */
    boolean ignore(String name, String reason) {
        boolean isIgnored = isUnread(name);
        if (isIgnored) {
            warn(name, "is ignored: " + reason);
        }
        return isIgnored;
    }

    /** Takes everything in this section as known, without reading it. */
    void skipContent() {
        layers.forEach(HclSection::skipContent);
    }

    /** Records a warning about the setting {@code name}; the message goes on after its path. */
    void warn(String name, String message) {
        sources.warn(located(name, message));
    }

    private String located(String name, String message) {
        DirectSetting override = sources.isRead(pathOf(name)) ? sources.override(pathOf(name), name) : null;
        String source = override == null ? "" : override.source();
        for (int i = layers.size() - 1; i >= 0 && source.isEmpty(); i--) {
            source = layers.get(i).source(name);
        }
        return (source.isEmpty() ? "" : source + ": ") + pathOf(name) + " " + message;
    }

    /** Records a warning about this section, which a file has. */
    void warn(String message) {
        sources.warn(layers.get(layers.size() - 1).source() + ": " + path + " " + message);
    }

    /** Records that this section, which a file has, is wrong. */
    void problem(String message) {
        sources.violation(layers.get(layers.size() - 1).source() + ": " + path + " " + message);
    }

    /** Whether {@link #problem} was called for the setting {@code name}, or one inside it. */
    boolean hasProblem(String name) {
        return sources.isRefused(pathOf(name));
    }

    /** The section {@code name}; empty if no file has it. */
    ConfigSection section(String name) {
        return new ConfigSection(
                sources,
                pathOf(name),
                layers.stream().flatMap(layer -> layer.sections(name).stream()).toList());
    }

    /** The section {@code name} of the cluster called default. Warns of the blocks that name other clusters. */
    ConfigSection defaultSection(String name) {
        List<HclSection> own = new ArrayList<>();
        for (HclSection block : section(name).layers) {
            String cluster = block.text("name", "default");
            if (cluster.equals("default")) {
                own.add(block);
            } else {
                block.skipContent();
                sources.warn(block.source() + ": " + pathOf(name) + " is ignored: Steppe uses only the cluster named"
                        + " default, not " + cluster);
            }
        }
        return new ConfigSection(sources, pathOf(name), own);
    }

    /** The section that contains the setting at {@code dottedPath}, counted from here. */
    ConfigSection parentOf(String dottedPath) {
        int dot = dottedPath.indexOf('.');
        return dot <= 0 ? this : section(dottedPath.substring(0, dot)).parentOf(dottedPath.substring(dot + 1));
    }

    /** The sections {@code name} by their labels, as <code>plugin "docker" { … }</code>. */
    SortedMap<String, ConfigSection> labelled(String name) {
        SortedMap<String, List<HclSection>> byLabel = new TreeMap<>();
        for (HclSection layer : layers) {
            for (HclSection section : layer.labelled(name)) {
                byLabel.computeIfAbsent(String.join(" ", section.labels()), label -> new ArrayList<>())
                        .add(section);
            }
        }
        SortedMap<String, ConfigSection> sections = new TreeMap<>();
        byLabel.forEach((label, found) ->
                sections.put(label, new ConfigSection(sources, pathOf(name) + "." + label, List.copyOf(found))));
        return sections;
    }

    /** Records that the setting {@code name} is wrong; the message goes on after its path. */
    void problem(String name, String violation) {
        sources.refuse(pathOf(name));
        DirectSetting override = sources.override(pathOf(name), name);
        if (override != null) {
            override.section().problem(name, violation);
            return;
        }
        for (int i = layers.size() - 1; i >= 0; i--) {
            if (layers.get(i).has(name)) {
                layers.get(i).problem(name, violation);
                return;
            }
        }
        sources.violation(pathOf(name) + " " + violation);
    }
}
