package dev.steppe.client.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.template.Template;
import dev.steppe.client.template.TemplateFault;
import dev.steppe.client.template.TemplateUses;
import dev.steppe.jobspec.Jackson;
import java.util.Map;
import java.util.TreeMap;

/**
 * A file with values of the task's environment and of variables, such as <code>port = {{ env "NOMAD_PORT_http" }}
 * </code>.
 */
public final class TaskTemplate {
    private static final String EXPORT = "export ";

    private final String file;
    private final Template template;

    private TaskTemplate(String file, Template template) {
        this.file = file;
        this.template = template;
    }

    /** Parses {@code text}; {@code file} is for messages. */
    static TaskTemplate parse(String file, String text, String left, String right) throws DriverFault {
        try {
            return new TaskTemplate(file, Template.parse(text, left, right));
        } catch (TemplateFault e) {
            throw refused(file, e);
        }
    }

    /** The same with {@code error_on_missing_key}. */
    TaskTemplate refusingMissingKeys() {
        return new TaskTemplate(file, template.refusingMissingKeys());
    }

    private static DriverFault refused(String file, TemplateFault fault) {
        if (fault.getCause() instanceof DriverFault unread) {
            return unread;
        }
        String message = "the template of " + file + " " + fault.getMessage();
        return fault.isTransient() ? DriverFault.passing(message) : DriverFault.lasting(message);
    }

    /** What it reads. */
    public TemplateUses uses() {
        return template.uses();
    }

    /** The text with the values of its actions. */
    String render(Template.Variables variables) throws DriverFault {
        try {
            return template.render(variables);
        } catch (TemplateFault e) {
            throw refused(file, e);
        }
    }

    /**
     * The variables in lines such as {@code NAME=value}, which may begin with {@code export} and end with a comment.
     * Blank lines and those that begin with # do not count.
     */
    static Map<String, String> variables(String file, String text) throws DriverFault {
        Map<String, String> variables = new TreeMap<>();
        for (String line : text.lines().map(String::strip).toList()) {
            int equals = line.indexOf('=');
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (equals <= 0) {
                throw DriverFault.lasting(
                        "the template of " + file + " is to set variables, but has a line without \"=\"");
            }
            String name = line.substring(0, equals).strip();
            String value = value(line.substring(equals + 1));
            if (!ByteText.isUnicode(name + value) || (name + value).indexOf(0) >= 0) {
                throw DriverFault.lasting("the template of " + file + " is to set variables, but one has a zero byte"
                        + " or is not UTF-8; pass it in base64, or in a file without env");
            }
            variables.put(
                    name.startsWith(EXPORT) ? name.substring(EXPORT.length()).strip() : name, value);
        }
        return variables;
    }

    /** A value without its quotes and its comment. Within double quotes, the escapes of JSON apply. */
    private static String value(String written) {
        String value = written.strip();
        int end = value.startsWith("\"") || value.startsWith("'") ? closingQuote(value) : -1;
        if (end < 0) {
            int comment = written.replace('\t', ' ').indexOf(" #");
            return comment < 0 ? value : written.substring(0, comment).strip();
        }
        String inside = value.substring(1, end);
        try {
            return value.startsWith("'") ? inside : Jackson.MAPPER.readValue('"' + inside + '"', String.class);
        } catch (JsonProcessingException noJson) {
            return inside;
        }
    }

    /** The first quote like the opening one after which the line ends, or a comment begins; -1 if there is none. */
    private static int closingQuote(String value) {
        char quote = value.charAt(0);
        for (int i = 1; i < value.length(); i++) {
            if (value.charAt(i) == quote && isEndOfValue(value, i + 1)) {
                return i;
            } else if (quote == '"' && value.charAt(i) == '\\' && i + 2 < value.length()) {
                i++;
            }
        }
        return -1;
    }

    private static boolean isEndOfValue(String value, int from) {
        int next = from;
        while (next < value.length() && Character.isWhitespace(value.charAt(next))) {
            next++;
        }
        return next == value.length() || value.charAt(next) == '#';
    }
}
