package dev.steppe.agent.config;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.hcl.HclDocument;
import dev.steppe.hcl.HclProblem;
import dev.steppe.hcl.HclSection;
import dev.steppe.hcl.NearestName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The places where settings may stand: options before the environment, the environment before files. */
final class ConfigSources {
    /** A setting has the variable with this prefix and its path, such as {@code STEPPE_PORTS_HTTP}. */
    static final String ENVIRONMENT_PREFIX = "STEPPE_";

    private static final String OPTION = "--set ";

    private final List<HclDocument> files;
    private final Map<String, String> environment;
    private final Map<String, String> options;
    private final Map<String, DirectSetting> overrides = new LinkedHashMap<>();
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final Set<String> refusedPaths = new TreeSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final List<String> invalidValues = new ArrayList<>();

    /** A setting outside of the files, as a document of its own. */
    record DirectSetting(String source, HclDocument document) {
        HclSection section() {
            return document.root();
        }
    }

    /**
     * Later files win. The paths of {@code options} are those of the settings; their values are texts, or lists and
     * maps as in a file.
     */
    ConfigSources(List<HclDocument> files, Map<String, String> environment, Map<String, String> options) {
        this.files = List.copyOf(files);
        this.environment = environment;
        this.options = options;
    }

    Map<String, String> environment() {
        return environment;
    }

    ConfigSection root() {
        return new ConfigSection(this, "", files.stream().map(HclDocument::root).toList());
    }

    /** What an option or the environment says about the setting {@code name} at {@code path}; null if nothing does. */
    @Nullable
    DirectSetting override(String path, String name) {
        DirectSetting known = overrides.get(path);
        if (known != null) {
            return known;
        }
        String variable = ENVIRONMENT_PREFIX + path.toUpperCase(Locale.ROOT).replace('.', '_');
        String value = options.get(path);
        String source = value == null ? variable : OPTION + path;
        value = value == null ? environment.get(variable) : value;
        if (value == null) {
            return null;
        }
        boolean isWhole = value.startsWith("[") || value.startsWith("{");
        String shown =
                isWhole ? value : JsonNodeFactory.instance.textNode(value).toString();
        byte[] content = (name + " = " + shown).getBytes(StandardCharsets.UTF_8);
        DirectSetting found = new DirectSetting(source, HclDocument.parse(source, content));
        overrides.put(path, found);
        return found;
    }

    void record(Setting setting) {
        settings.put(setting.path(), setting);
    }

    /** Records a violation that no single place in a file stands for. */
    void violation(String message) {
        violations.add(message);
    }

    /** Whether the setting at {@code path}, or one inside it, was read. */
    boolean isRead(String path) {
        return isAtOrAbove(path, settings.keySet());
    }

    /** Records that a problem with the setting at {@code path} was reported. */
    void refuse(String path) {
        refusedPaths.add(path);
    }

    /** Whether the setting at {@code path}, or one inside it, has a problem that was reported. */
    boolean isRefused(String path) {
        return isAtOrAbove(path, refusedPaths);
    }

    private static boolean isAtOrAbove(String path, Set<String> paths) {
        return paths.stream().anyMatch(other -> other.equals(path) || other.startsWith(path + "."));
    }

    void warn(String message) {
        warnings.add(message);
    }

    /** Warns of an invalid value, which the default replaces. */
    void warnOfInvalid(String message) {
        warn(message);
        invalidValues.add(message);
    }

    List<String> invalidValues() {
        return List.copyOf(invalidValues);
    }

    boolean isOption(String path) {
        return options.containsKey(path);
    }

    /** What is taken, but does not work as it is written. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** All settings that were read, in this order. */
    List<Setting> settings() {
        return List.copyOf(settings.values());
    }

    /** What is wrong, one message each; after the last setting was read. */
    List<String> problems() {
        List<String> all = new ArrayList<>();
        files.forEach(file -> file.problems().stream().map(HclProblem::text).forEach(all::add));
        for (DirectSetting override : overrides.values()) {
            override.document().problems().forEach(problem -> all.add(override.source() + ": " + problem.message()));
        }
        for (Entry<String, String> option : options.entrySet()) {
            if (!settings.containsKey(option.getKey())) {
                all.add(OPTION + option.getKey() + ": there is no such setting"
                        + NearestName.advice(option.getKey(), settings.keySet(), "see steppe config explain"));
            }
        }
        all.addAll(violations);
        return all.stream().distinct().toList();
    }
}
