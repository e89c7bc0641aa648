package dev.steppe.hcl;

import com.google.re2j.Pattern;
import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import dev.steppe.pattern.PatternLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Functions of files and their names. Relative names start at the working directory. */
final class FileFunctions {
    private static final int VISITED_MAX = 100_000;

    private FileFunctions() {}

    /** Unless {@code readsFiles}, the given files are the only ones that exist. */
    static void addTo(Functions functions, boolean readsFiles, Map<String, String> givenFiles) {
        functions.add("basename", 1, 1, args -> new Text(name(args.text(0))));
        functions.add("dirname", 1, 1, args -> new Text(directory(args.text(0))));
        if (readsFiles) {
            addForDisk(functions);
        } else {
            new GivenFiles(givenFiles).addTo(functions);
        }
    }

    private static void addForDisk(Functions functions) {
        functions.add("abspath", 1, 1, args -> new Text(path(args).toString()));
        functions.add("pathexpand", 1, 1, args -> {
            String path = args.text(0);
            boolean isAtHome = path.equals("~") || path.startsWith("~/");
            return new Text(isAtHome ? System.getProperty("user.home") + path.substring(1) : path);
        });
        functions.add("file", 1, 1, FileFunctions::text);
        functions.add("filebase64", 1, 1, args -> new Text(Base64.getEncoder().encodeToString(bytes(args))));
        functions.add("fileexists", 1, 1, args -> new Bool(Files.isRegularFile(path(args))));
        functions.add("fileset", 2, 2, FileFunctions::matching);
    }

    private static String name(String path) {
        Path name = Path.of(path).getFileName();
        return path.isEmpty() ? "." : name == null ? "/" : name.toString();
    }

    private static String directory(String path) {
        if (path.endsWith("/") && path.length() > 1) {
            return path.substring(0, path.length() - 1);
        }
        Path parent = Path.of(path).getParent();
        return path.equals("/") ? path : parent == null ? "." : parent.toString();
    }

    private static Path path(Arguments arguments) throws HclFault {
        try {
            return Path.of(arguments.text(0)).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw arguments.fault(0, "is no name of a file; remove the special characters");
        }
    }

    private static byte[] bytes(Arguments arguments) throws HclFault {
        Path file = path(arguments);
        try {
            if (!Files.isRegularFile(file)) {
                throw arguments.fault(0, "names no file at " + file + "; names start at the working directory");
            }
            if (Files.size(file) > HclFile.MAX_BYTES) {
                throw arguments.fault(0, "names a file of more than " + HclFile.MAX_BYTES + " bytes; use an artifact");
            }
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw arguments.fault(0, "names the file " + file + ", which cannot be read; check its permissions");
        }
    }

    private static HclValue text(Arguments arguments) throws HclFault {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(bytes(arguments));
            return new Text(StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
        } catch (CharacterCodingException e) {
            throw arguments.fault(0, "names a file that is not in UTF-8; use filebase64");
        }
    }

    /** The files below a directory that match a pattern. */
    private static HclValue matching(Arguments arguments) throws HclFault {
        Path directory = path(arguments);
        Pattern pattern = pattern(arguments);
        List<String> names = new ArrayList<>();
        int visited = 0;
        try (Stream<Path> files = Files.isDirectory(directory) ? Files.walk(directory) : Stream.empty()) {
            for (Path file : (Iterable<Path>) files::iterator) {
                if (++visited > VISITED_MAX) {
                    throw arguments.fault(
                            0, "names a directory with more than " + VISITED_MAX + " files; name one below it");
                }
                String name = directory.relativize(file).toString();
                if (pattern.matches(name) && Files.isRegularFile(file)) {
                    names.add(name);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw arguments.fault(
                    0, "names the directory " + directory + ", which cannot be read; check its permissions");
        }
        return Sequence.setOf(names.stream().map(Text::new).toList());
    }

    /** The pattern of {@code fileset}. */
    static Pattern pattern(Arguments arguments) throws HclFault {
        Pattern pattern = pattern(arguments.text(1));
        if (pattern == null) {
            throw arguments.fault(1, "is no pattern; write one such as *.json, **/*.tpl or {a,b}/*");
        }
        return pattern;
    }

    private static @Nullable Pattern pattern(String glob) {
        StringBuilder pattern = new StringBuilder();
        int at = 0;
        int open = 0;
        while (at < glob.length()) {
            char c = glob.charAt(at);
            String part = "*?{},".indexOf(c) < 0 || (c == ',' && open == 0) ? Pattern.quote(String.valueOf(c)) : "";
            if (glob.startsWith("**/", at)) {
                part = "(?:.*/)?";
                at += 2;
            } else if (glob.startsWith("**", at)) {
                part = ".*";
                at++;
            } else if (part.isEmpty()) {
                open += c == '{' ? 1 : c == '}' ? -1 : 0;
                part = switch (c) {
                    case '*' -> "[^/]*";
                    case '?' -> "[^/]";
                    case '{' -> "(?:";
                    case '}' -> ")";
                    default -> "|";
                };
            }
            pattern.append(part);
            at++;
        }
        return PatternLimits.compiled(pattern.toString());
    }
}
