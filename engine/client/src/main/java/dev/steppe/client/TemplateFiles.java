package dev.steppe.client;

import dev.steppe.client.AllocationProgress.WrittenTemplate;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.jobspec.GroupSettings.Template;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the files of a task's templates. Owned by one worker. */
final class TemplateFiles {
    private static final int SOURCE_MAX_BYTES = 1 << 20;

    private final TaskFiles files;
    private final boolean isInPlace;
    private final TaskEnvironment onMachine;
    private final TaskEnvironment inTask;
    private final TaskTemplate.VariableItems items;

    /**
     * The templates of one task.
     *
     * @param isInPlace whether files keep their inodes, because a container may mount them singly
     * @param onMachine for paths
     * @param inTask for texts; receives what templates set
     * @param items of the variables that the task may read
     */
    TemplateFiles(
            TaskFiles files,
            boolean isInPlace,
            TaskEnvironment onMachine,
            TaskEnvironment inTask,
            TaskTemplate.VariableItems items) {
        this.files = files;
        this.isInPlace = isInPlace;
        this.onMachine = onMachine;
        this.inTask = inTask;
        this.items = items;
    }

    /** What a template reads, in the order of reading: it is rendered again only if that is something else. */
    private final class Reading implements TaskTemplate.VariableItems {
        private final StringBuilder values = new StringBuilder();
        private boolean hasItems;
        /** The latest variable that was read, if it does not exist. */
        private @Nullable String absent;

        private @Nullable String valueOf(String name) {
            String value = inTask.valueOf(name);
            values.append(name).append('=').append(value).append('\0');
            return inTask.has(name) ? value : null;
        }

        @Override
        public @Nullable Map<String, String> of(String path) throws DriverFault {
            absent = null;
            Map<String, String> found = items.of(path);
            absent = found == null ? path : null;
            values.append(path).append(found).append('\0');
            hasItems = true;
            return found;
        }
    }

    /**
     * Writes the files whose text is another one than before.
     *
     * @param before what was written earlier, in the order of the templates; empty for the first time
     * @return what is written now, in the same order; it ends with the first template that waits for a variable
     */
    List<WrittenTemplate> write(List<Template> templates, List<WrittenTemplate> before)
            throws IOException, DriverFault {
        List<WrittenTemplate> written = new ArrayList<>();
        for (int i = 0; i < templates.size(); i++) {
            Template template = templates.get(i);
            WrittenTemplate known = i < before.size() && before.get(i).missing() == null ? before.get(i) : null;
            WrittenTemplate now = known != null && template.isOnce() ? known : write(template, known);
            inTask.add(now.variables());
            written.add(now);
            if (now.missing() != null) {
                return written;
            }
        }
        return written;
    }

    private String source(String path) throws IOException {
        try (InputStream in = files.read(files.resolve(path))) {
            byte[] bytes = in.readNBytes(SOURCE_MAX_BYTES + 1);
            if (bytes.length > SOURCE_MAX_BYTES) {
                throw new IOException(path + " has more than " + SOURCE_MAX_BYTES + " bytes: split the template");
            }
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        }
    }

    private void store(Template template, byte[] content) throws IOException, DriverFault {
        Path path = files.resolve(onMachine.replaced(template.destination()));
        Owner owner = new Owner(template.uid(), template.gid());
        if (isInPlace) {
            files.overwrite(path, mode(template), owner, content);
        } else {
            files.write(path, mode(template), owner, out -> out.write(content));
        }
    }

    private WrittenTemplate write(Template template, @Nullable WrittenTemplate known) throws IOException, DriverFault {
        String source =
                template.sourcePath().isEmpty() ? template.text() : source(onMachine.replaced(template.sourcePath()));
        Reading reading = new Reading();
        String text;
        try {
            text = parsed(template, source).render(reading::valueOf, reading);
        } catch (DriverFault fault) {
            if (known == null && reading.absent != null && !fault.isLasting()) {
                return WrittenTemplate.waitingFor(reading.absent);
            }
            throw fault;
        }
        String readHash = hash(reading.values.toString());
        if (known != null && known.readHash().equals(readHash)) {
            return known; // It would only have another time.
        }
        String textHash = hash(text);
        if (known == null || !known.textHash().equals(textHash)) {
            store(template, text.getBytes(StandardCharsets.UTF_8));
        }
        Map<String, String> variables =
                template.isEnvironment() ? TaskTemplate.variables(template.destination(), text) : Map.of();
        return new WrittenTemplate(
                readHash, textHash, reading.hasItems && !template.isOnce(), new TreeMap<>(variables), null);
    }

    private static String hash(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // Every Java has it.
        }
    }

    /** Reads a template, whose text may come from a file. */
    static TaskTemplate parsed(Template template, String text) throws DriverFault {
        return TaskTemplate.parse(template.destination(), text, template.leftDelimiter(), template.rightDelimiter());
    }

    private static int mode(Template template) throws DriverFault {
        return permissions(template).chars().reduce(0, (mode, letter) -> mode << 1 | (letter == '-' ? 0 : 1));
    }

    /** Octal digits such as 0644 in Java's form. */
    static String permissions(Template template) throws DriverFault {
        String digits = template.permissions();
        String lastThree = digits.substring(Math.max(0, digits.length() - 3));
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < lastThree.length(); i++) {
            int bits = lastThree.charAt(i) - '0';
            if (bits < 0 || bits > 7) {
                break;
            }
            text.append((bits & 4) == 0 ? '-' : 'r')
                    .append((bits & 2) == 0 ? '-' : 'w')
                    .append((bits & 1) == 0 ? '-' : 'x');
        }
        if (text.length() != "rwxrwxrwx".length()) {
            throw DriverFault.lasting("the permissions \"" + digits + "\" of the template of " + template.destination()
                    + " are malformed; write octal digits such as 0644");
        }
        return text.toString();
    }
}
