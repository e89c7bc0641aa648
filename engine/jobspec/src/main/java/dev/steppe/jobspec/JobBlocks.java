package dev.steppe.jobspec;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.Setting;
import dev.steppe.model.job.SettingSet;
import dev.steppe.model.job.SpecSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The blocks of a job file, their attributes, and the fields of the JSON document that these stand for. */
public final class JobBlocks {
    private static final String TABLE = "blocks.txt";

    /** Kinds of blocks by name. */
    private static final Map<String, BlockType> TYPES = parsed();

    /** The outermost block. */
    public static final BlockType JOB = type("job");

    static final BlockType GROUP = type("group");
    static final BlockType TASK = type("task");

    /** The field names of all attributes and blocks, and how a job file writes them. */
    public static final SortedMap<String, String> WRITTEN = Collections.unmodifiableSortedMap(written());

    /** Fields over which the blocks of another field are distributed. Look-up only. */
    private static final Map<String, String> DIVIDED =
            Map.of("DynamicPorts", "Ports", "ReservedPorts", "Ports", "Identity", "Identities");

    private JobBlocks() {}

    /** What an attribute or inner block is. */
    public enum Kind {
        TEXT("a text"),
        WHOLE("a whole number"),
        FLAG("true or false"),
        DURATION("a time such as 30s or 1h30m"),
        TEXTS("a list of texts"),
        WHOLES("a list of whole numbers"),
        /** Texts by key, as an attribute or a block. */
        MAP("a map of texts"),
        /** Lists of texts by key, as an attribute or a block. */
        LISTS("a map of lists of texts"),
        /** Read by others: any attributes and blocks. */
        CONTENT("a map"),
        /** One block, and an object. */
        BLOCK("a block"),
        /** Several blocks, and a list of objects. */
        BLOCKS("a block"),
        /** Several blocks with a label, which becomes the field {@code Name}. */
        NAMED("a block"),
        /** Several blocks with a label, which becomes the field {@code Value}. */
        VALUED("a block"),
        /** Several blocks with a label, which becomes the field {@code Label}. */
        LABELLED("a block"),
        /** Several blocks with a label, and an object by label. */
        KEYED("a block"),
        CONDITIONS("a block"),
        NETWORKS("a block"),
        IDENTITIES("a block"),
        /** Scaling of cpu or memory, as the label says. */
        VERTICAL("a block"),
        /** One block that stands for the same block in each task that has none. */
        INHERITED("a block");

        private final String wanted;

        Kind(String wanted) {
            this.wanted = wanted;
        }

        /** What must be written, as worded in messages. */
        public String wanted() {
            return wanted;
        }

        /** Whether it can only be written as a block. */
        public boolean isBlock() {
            return compareTo(BLOCK) >= 0;
        }

        /** Whether its blocks have a label. */
        public boolean hasLabel() {
            return List.of(NAMED, VALUED, LABELLED, KEYED, VERTICAL).contains(this);
        }

        /** Whether it is a block that may be written once. */
        public boolean isSingle() {
            return List.of(MAP, LISTS, CONTENT, BLOCK, INHERITED).contains(this);
        }
    }

    /**
     * An attribute or inner block.
     *
     * @param inner kind of the inner block; empty for an attribute
     * @param whenAbsent JSON that is written if it is absent; empty for nothing
     * @param defaultValue JSON that means the same as its absence; empty for zero, {@link #NO_DEFAULT} if nothing does
     * @param isSetting whether it is a {@link Setting}, or a block that has only settings
     */
    public record Part(
            String name,
            Kind kind,
            String jsonField,
            String inner,
            String whenAbsent,
            String defaultValue,
            boolean isSetting) {
        /** The {@code defaultValue} of a part whose absence differs from every value. */
        public static final String NO_DEFAULT = "none";

        /** The kind of its blocks. */
        public BlockType innerType() {
            return type(inner);
        }
    }

    /** A kind of block; {@code byField} has its parts by their fields, for look-ups only. */
    public record BlockType(String name, Map<String, Part> parts, Map<String, Part> byField) {
        /** The part that a job file calls so, which must exist. */
        public Part part(String partName) {
            Part part = parts.get(partName);
            if (part == null) {
                throw Invariant.broken("the block " + name + " has no part", partName);
            }
            return part;
        }

        private Part add(Part part) {
            if (parts.putIfAbsent(part.name(), part) != null) {
                throw Invariant.broken("the block " + name + " has a part twice", part.name());
            }
            byField.putIfAbsent(part.jsonField(), part);
            return part;
        }

        /** The part behind a field in any letter case, with the field's right spelling; null if there is none. */
        public @Nullable Part ofField(String field) {
            Part exact = byField.get(field);
            if (exact != null) {
                return exact;
            }
            for (Part part : parts.values()) {
                if (part.jsonField().equalsIgnoreCase(field)) {
                    return part;
                }
            }
            String whole = DIVIDED.get(field);
            Part part = whole == null ? null : ofField(whole);
            return part == null ? null : new Part(part.name(), part.kind(), field, part.inner(), "", "", false);
        }

        /** A path of fields as HCL writes it: {@code template.wait} for {@code Templates[0].Wait}. */
        String written(String path) {
            int dot = path.indexOf('.');
            String step = dot < 0 ? path : path.substring(0, dot);
            int bracket = step.indexOf('[');
            Part part = ofField(bracket < 0 ? step : step.substring(0, bracket));
            if (part == null || dot < 0) {
                return part == null ? path : part.name();
            }
            String rest = path.substring(dot + 1);
            boolean hasFields = part.kind().isBlock() && part.kind() != Kind.KEYED;
            return part.name() + "." + (hasFields ? part.innerType().written(rest) : rest);
        }
    }

    /** The kind of block with this name, which must exist. */
    public static BlockType type(String name) {
        BlockType type = TYPES.get(name);
        if (type == null) {
            throw Invariant.broken("a block has no kind", name);
        }
        return type;
    }

    private static String table() {
        try (InputStream table = JobBlocks.class.getResourceAsStream(TABLE)) {
            if (table != null) {
                return new String(table.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw Invariant.broken("the program lacks a part of itself", TABLE);
    }

    private static Map<String, BlockType> parsed() {
        Map<String, BlockType> types = new TreeMap<>();
        Map<String, Part> parts = new LinkedHashMap<>();
        Map<String, Part> byField = new HashMap<>();
        for (String line : table().lines().toList()) {
            if (line.startsWith("#")) {
                continue;
            }
            if (line.charAt(0) != ' ') {
                parts = new LinkedHashMap<>();
                byField = new HashMap<>();
                types.put(line, new BlockType(line, parts, byField));
                continue;
            }
            String[] words = line.strip().split(" ", -1);
            String field = camelCase(words[0]);
            String inner = "";
            String whenAbsent = "";
            String defaultValue = "";
            for (String word : List.of(words).subList(2, words.length)) {
                int colon = word.indexOf(':');
                if (word.startsWith("=")) {
                    whenAbsent = word.substring(1);
                    defaultValue = whenAbsent;
                } else if (word.startsWith("~")) {
                    defaultValue = word.substring(1);
                } else {
                    field = colon == 0 ? field : colon < 0 ? word : word.substring(0, colon);
                    inner = colon < 0 ? "" : word.substring(colon + 1);
                }
            }
            Kind kind = Kind.valueOf(words[1].toUpperCase(Locale.ROOT));
            Part part = new Part(words[0], kind, field, inner, whenAbsent, defaultValue, false);
            parts.put(words[0], part);
            byField.putIfAbsent(field, part);
        }
        for (SettingSet settings : SpecSettings.OF_JOBS) {
            settings.all().stream()
                    .filter(setting -> !setting.path().isEmpty())
                    .forEach(setting -> add(setting, types));
        }
        return types;
    }

    /** Adds the attribute of a setting, and its block if that is new. */
    private static void add(Setting<?> setting, Map<String, BlockType> types) {
        BlockType holder = Objects.requireNonNull(types.get(setting.set().record()));
        String name = setting.path().get(0);
        if (setting.path().size() > 1) {
            Part block = holder.parts().containsKey(name)
                    ? holder.part(name)
                    : holder.add(new Part(name, Kind.BLOCK, camelCase(name), name, "", "", true));
            if (!block.isSetting() && !name.equals("ephemeral_disk") && !name.equals("resources")) {
                // Nomad's other blocks are inherited from the job, or are kept unread for the clients.
                throw Invariant.broken("a setting cannot be part of the block", name);
            }
            holder = types.computeIfAbsent(
                    block.inner(), inner -> new BlockType(inner, new LinkedHashMap<>(), new HashMap<>()));
            name = setting.path().get(1);
        }
        Kind kind = switch (setting.type().kind()) {
            case FLAG -> Kind.FLAG;
            case WHOLE -> Kind.WHOLE;
            case TEXT, WORD -> Kind.TEXT;
            case IDS -> Kind.TEXTS;
            case AMOUNTS -> Kind.MAP;
        };
        holder.add(new Part(name, kind, camelCase(name), "", "", "", true));
    }

    private static String camelCase(String name) {
        StringBuilder camel = new StringBuilder();
        for (String word : name.split("_", -1)) {
            camel.append(word.substring(0, 1).toUpperCase(Locale.ROOT)).append(word.substring(1));
        }
        return camel.toString();
    }

    private static SortedMap<String, String> written() {
        SortedMap<String, String> names = new TreeMap<>();
        for (BlockType type : TYPES.values()) {
            type.parts().values().forEach(part -> names.putIfAbsent(part.jsonField(), part.name()));
        }
        return names;
    }
}
