package dev.steppe.model.refusal;

import dev.steppe.base.Invariant;
import dev.steppe.base.Required;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Why a request changed nothing. Programs read the code and the arguments; the message is for people.
 *
 * @param arguments one for each of {@link RefusalCode#parameters()}, by its name. The arguments named "allocation",
 *     "evaluation", "deployment" and "node" are ids, as {@link IdFormat#ENGINE} writes them
 */
public record Refusal(RefusalCode code, SortedMap<String, String> arguments) {
    /** Refuses a missing argument, and a malformed id, with an {@link IllegalArgumentException}. */
    public Refusal {
        Required.value("Refusal.code", code);
        arguments = Required.map("Refusal.arguments", arguments);
        for (String parameter : code.parameters()) {
            format(parameter, argument(code, arguments, parameter), IdFormat.ENGINE);
        }
    }

    /**
     * A refusal with one value for each parameter of the code, in the order of its message. A {@link JobKey} for the
     * parameter {@code job} also gives the arguments {@code job.namespace} and {@code job.id}.
     */
    public static Refusal of(RefusalCode code, Object... values) {
        List<String> parameters = code.parameters();
        if (values.length != parameters.size()) {
            throw Invariant.broken(code + " has other parameters: expected, given", parameters.size(), values.length);
        }
        SortedMap<String, String> arguments = new TreeMap<>();
        for (int i = 0; i < values.length; i++) {
            arguments.put(parameters.get(i), String.valueOf(values[i]));
            if (values[i] instanceof JobKey job) {
                arguments.put(parameters.get(i) + ".namespace", job.namespace());
                arguments.put(parameters.get(i) + ".id", job.id());
            }
        }
        return new Refusal(code, arguments);
    }

    /** A refusal of which only the message is known: it comes from another build, or from a plugin. */
    public static Refusal ofMessage(String message) {
        return of(RefusalCode.UNSPECIFIED, message);
    }

    /** The value of a parameter of the code. */
    public String argument(String parameter) {
        return argument(code, arguments, parameter);
    }

    /** What is wrong, where, and what to do; with the ids of the Java API. */
    public String message() {
        return message(IdFormat.ENGINE);
    }

    /** What is wrong, where, and what to do. */
    public String message(IdFormat ids) {
        return fill(code.template(), ids);
    }

    /** Replaces each {@code {parameter}} in {@code template} by its argument; for an API that has words of its own. */
    public String fill(String template, IdFormat ids) {
        StringBuilder message = new StringBuilder();
        int end = 0;
        for (int open = template.indexOf('{'); open >= 0; open = template.indexOf('{', end)) {
            int close = template.indexOf('}', open);
            String parameter = template.substring(open + 1, close);
            message.append(template, end, open).append(format(parameter, argument(parameter), ids));
            end = close + 1;
        }
        return message.append(template, end, template.length()).toString();
    }

    private static String argument(RefusalCode code, SortedMap<String, String> arguments, String parameter) {
        String value = arguments.get(parameter);
        if (value == null) {
            throw new IllegalArgumentException(code + " lacks the argument " + parameter);
        }
        return value;
    }

    private static String format(String parameter, String value, IdFormat ids) {
        return switch (parameter) {
            case "allocation" -> ids.text(AllocationId.parse(value));
            case "evaluation" -> ids.evaluationText(Long.parseLong(value));
            case "deployment" -> ids.deploymentText(Long.parseLong(value));
            case "node" -> ids.nodeText(value);
            default -> value;
        };
    }
}
