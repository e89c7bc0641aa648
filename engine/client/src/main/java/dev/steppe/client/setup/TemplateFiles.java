package dev.steppe.client.setup;

import static dev.steppe.client.template.Template.NO_VALUE;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.client.provider.ByteText;
import dev.steppe.jobspec.GroupSettings.Template;
import java.io.IOException;
import java.io.InputStream;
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
public final class TemplateFiles {
    private static final int SOURCE_MAX_BYTES = 1 << 20;
    /** The size of the longest text that a template writes. */
    private static final int TEXT_MAX_BYTES = 3 << 20;

    /** Renderings that fetch their variables together. After that many, each variable is awaited where it is read. */
    private static final int ROUNDS_MAX = 8;

    private final TaskFiles files;
    private final boolean isInPlace;
    private final TaskEnvironment onMachine;
    private final TaskEnvironment inTask;

    /**
     * What became of the templates.
     *
     * @param files in the order of the templates; those after the first missing one are as they were
     * @param isComplete whether every template was rendered to its end
     * @param lack the first data that a template lacks; empty if there are none, or a response is on its way
     * @param fault the first one of another kind
     * @param warnings about the files that have a new text
     */
    public record Outcome(
            List<WrittenTemplate> files,
            boolean isComplete,
            String lack,
            @Nullable Exception fault,
            List<String> warnings) {}

    /** What a template has read, and its text or its fault. */
    private record Rendered(
            TemplateReading reading, String text, @Nullable Exception fault) {}

    /**
     * The templates of one task.
     *
     * @param isInPlace whether files keep their inodes, because a container may mount them singly
     * @param onMachine for paths
     * @param inTask for texts; receives what templates set
     */
    public TemplateFiles(TaskFiles files, boolean isInPlace, TaskEnvironment onMachine, TaskEnvironment inTask) {
        this.files = files;
        this.isInPlace = isInPlace;
        this.onMachine = onMachine;
        this.inTask = inTask;
    }

    /**
     * Writes the files whose text is another one than before. A template that cannot be rendered keeps its file.
     *
     * @param before what was written earlier, in the order of the templates; empty for the first time
     */
    public Outcome write(List<Template> templates, List<WrittenTemplate> before, TemplateInputs inputs) {
        inTask.add(inputs.supplied());
        List<WrittenTemplate> written = new ArrayList<>();
        boolean isComplete = true;
        String lack = "";
        Exception fault = null;
        List<String> warnings = new ArrayList<>();
        for (Template template : templates) {
            WrittenTemplate now = written.size() < before.size() ? before.get(written.size()) : WrittenTemplate.NONE;
            boolean keepsFile = false;
            if (now.missing() != null || !template.isOnce()) {
                Rendered rendered = render(template, inputs);
                TemplateReading reading = rendered.reading();
                Exception failure = rendered.fault();
                try {
                    now = failure == null ? write(template, now, rendered, warnings) : now;
                } catch (IOException | DriverFault e) {
                    failure = e;
                }
                if (failure != null) {
                    isComplete = false;
                    now = now.alsoWatching(reading.readsVariables(), reading.readsProviders());
                    if (reading.isRefused()) {
                        now = now.lost(); // No start may use what the task once could read.
                        keepsFile = !now.textHash().isEmpty() && !template.isEnvironment();
                    }
                    if (reading.lack() != null) {
                        lack = lack.isEmpty() ? reading.lack() : lack;
                    } else if (fault == null && !reading.lacksSupply()) {
                        fault = failure instanceof EscapingPathException
                                ? DriverFault.lasting(String.valueOf(failure.getMessage()))
                                : failure;
                    }
                }
            }
            inTask.add(now.variables());
            written.add(now);
            if (now.missing() != null && !keepsFile) { // Later templates may need its file or its variables.
                query(templates, written.size() - 1, before, inputs);
                written.addAll(before.subList(Math.min(written.size(), before.size()), before.size()));
                break;
            }
        }
        return new Outcome(written, isComplete, lack, fault, warnings);
    }

    /** Makes the queries of the templates after a missing one, as far as they cannot depend on unwritten files. */
    private void query(List<Template> templates, int missing, List<WrittenTemplate> before, TemplateInputs inputs) {
        boolean isEnvironmentKnown = !templates.get(missing).isEnvironment();
        for (int i = missing + 1; i < templates.size() && isEnvironmentKnown; i++) {
            Template template = templates.get(i);
            boolean isDone =
                    template.isOnce() && i < before.size() && before.get(i).missing() == null;
            if (!isDone && template.sourcePath().isEmpty()) {
                var _ = render(template, inputs);
            }
            isEnvironmentKnown = !template.isEnvironment();
        }
    }

    /** Renders again as long as the template reaches further variables, which are fetched together. */
    private Rendered render(Template template, TemplateInputs inputs) {
        for (int round = 1; ; round++) {
            TemplateReading reading = new TemplateReading(inTask, inputs, round > ROUNDS_MAX);
            try {
                String source = template.sourcePath().isEmpty()
                        ? template.text()
                        : text(onMachine.replaced(template.sourcePath()), SOURCE_MAX_BYTES);
                return new Rendered(reading, parsed(template, source).render(reading), null);
            } catch (IOException | DriverFault fault) {
                if (reading.unfetched().isEmpty()) {
                    return new Rendered(reading, "", fault);
                }
                inputs.variables().fetch(reading.unfetched());
            }
        }
    }

    /**
     * Compares the record of an earlier client with the files: marks those that are gone, and reads the variables that
     * the others set. A file that the task has changed sets none, since variables reach the driver's config.
     */
    public List<WrittenTemplate> verify(List<Template> templates, List<WrittenTemplate> recorded) {
        List<WrittenTemplate> verified = new ArrayList<>();
        for (int i = 0; i < Math.min(templates.size(), recorded.size()); i++) {
            try {
                verified.add(verify(templates.get(i), recorded.get(i)));
            } catch (IOException | DriverFault unreadable) {
                verified.add(recorded.get(i).lost());
            }
        }
        return verified;
    }

    private WrittenTemplate verify(Template template, WrittenTemplate recorded) throws IOException, DriverFault {
        String path = onMachine.replaced(template.destination());
        if (!template.isEnvironment() || !recorded.variables().isEmpty()) {
            return files.isTaken(files.resolve(path)) ? recorded : recorded.lost();
        }
        String text = text(path, TEXT_MAX_BYTES);
        return hash(text).equals(recorded.textHash())
                ? recorded.withVariables(new TreeMap<>(TaskTemplate.variables(template.destination(), text)))
                : recorded.lost();
    }

    private String text(String path, int maxBytes) throws IOException {
        try (InputStream in = files.read(files.resolve(path))) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IOException(path + " has more than " + maxBytes + " bytes: split the template");
            }
            return ByteText.of(bytes);
        }
    }

    /** Writes a file of a prerequisite. */
    public void store(Prerequisite.File file) throws IOException {
        store(file.path(), file.mode(), Owner.NONE, file.text());
    }

    private void store(String name, int mode, Owner owner, String text) throws IOException {
        Path path = files.resolve(onMachine.replaced(name));
        byte[] content = ByteText.bytes(text);
        if (isInPlace) {
            files.overwrite(path, mode, owner, content);
        } else {
            files.write(path, mode, owner, out -> out.write(content));
        }
    }

    private WrittenTemplate write(Template template, WrittenTemplate before, Rendered rendered, List<String> warnings)
            throws IOException, DriverFault {
        TemplateReading reading = rendered.reading();
        String text = rendered.text();
        if (reading.lacksSupply()) {
            throw DriverFault.passing("the task's environment is incomplete");
        }
        boolean isThere = before.missing() == null;
        String readHash = hash(reading.values());
        if (isThere && before.readHash().equals(readHash)) {
            return before; // It would only have another time.
        }
        Map<String, String> variables =
                template.isEnvironment() ? TaskTemplate.variables(template.destination(), text) : Map.of();
        String textHash = hash(text);
        if (!isThere || before.readHash().isEmpty() || !before.textHash().equals(textHash)) {
            store(template.destination(), mode(template), new Owner(template.uid(), template.gid()), text);
            if (reading.hasSecrets() && text.contains(NO_VALUE)) {
                warnings.add(template.destination() + " contains " + NO_VALUE + ", since its template reads a key that"
                        + " is absent or null; correct the key, and set error_on_missing_key");
            }
        }
        return new WrittenTemplate(
                readHash,
                textHash,
                reading.readsVariables() && !template.isOnce(),
                reading.readsProviders() && !template.isOnce(),
                new TreeMap<>(variables),
                null);
    }

    private static String hash(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(ByteText.bytes(text));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // Every Java has it.
        }
    }

    /** Reads a template, whose text may come from a file. */
    public static TaskTemplate parsed(Template template, String text) throws DriverFault {
        TaskTemplate parsed =
                TaskTemplate.parse(template.destination(), text, template.leftDelimiter(), template.rightDelimiter());
        return template.refusesMissingKeys() ? parsed.refusingMissingKeys() : parsed;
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
