package dev.steppe.hcl;

import com.google.re2j.Pattern;
import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The functions of files for a text from another machine. They see the files that came with the text, and never the
 * disk. If none came, they refuse rather than claim that the user has none. Immutable.
 */
final class GivenFiles {
    private static final String ONLY_LOCAL =
            "reads files, which is only possible on the machine of the user; write the text instead";

    /** By {@link #normalized} name. */
    private final TreeMap<String, String> texts = new TreeMap<>();

    GivenFiles(Map<String, String> files) {
        new TreeMap<>(files).forEach((name, text) -> texts.put(normalized(name), text));
    }

    void addTo(Functions functions) {
        Functions.Function refused = args -> {
            throw args.fault(ONLY_LOCAL);
        };
        functions.add("abspath", 1, 1, refused);
        functions.add("pathexpand", 1, 1, refused);
        functions.add("file", 1, 1, args -> new Text(text(args)));
        functions.add("filebase64", 1, 1, this::base64);
        functions.add("fileexists", 1, 1, texts.isEmpty() ? refused : this::exists);
        functions.add("fileset", 2, 2, texts.isEmpty() ? refused : this::matching);
    }

    /** Without empty parts and single dots. */
    private static String normalized(String name) {
        List<String> parts = new ArrayList<>(List.of(name.split("/", -1)));
        parts.removeIf(part -> part.isEmpty() || part.equals("."));
        return (name.startsWith("/") ? "/" : "") + String.join("/", parts);
    }

    private String text(Arguments arguments) throws HclFault {
        String text = texts.get(normalized(arguments.text(0)));
        if (text == null) {
            throw arguments.fault(ONLY_LOCAL + ", or send " + Excerpt.of(arguments.text(0)) + " along");
        }
        return text;
    }

    private HclValue base64(Arguments arguments) throws HclFault {
        return new Text(Base64.getEncoder().encodeToString(text(arguments).getBytes(StandardCharsets.UTF_8)));
    }

    private HclValue exists(Arguments arguments) throws HclFault {
        return new Bool(texts.containsKey(normalized(arguments.text(0))));
    }

    private HclValue matching(Arguments arguments) throws HclFault {
        String directory = normalized(arguments.text(0));
        String prefix = directory.isEmpty() || directory.equals("/") ? directory : directory + "/";
        Pattern pattern = FileFunctions.pattern(arguments);
        List<Text> names = new ArrayList<>();
        for (String name : texts.keySet()) {
            arguments.budget().spend((long) name.length() * pattern.programSize());
            if (name.startsWith(prefix)) {
                String below = name.substring(prefix.length());
                if (!below.startsWith("/") && !below.startsWith("../") && pattern.matches(below)) {
                    names.add(new Text(below));
                }
            }
        }
        return Sequence.setOf(names);
    }
}
