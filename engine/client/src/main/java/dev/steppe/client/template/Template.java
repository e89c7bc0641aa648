package dev.steppe.client.template;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.DataQuery;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A template that was read without a fault. Immutable. */
public final class Template {
    /** What an action writes for an absent key or a null. */
    public static final String NO_VALUE = "<no value>";

    private final List<TemplateNode> nodes;
    private final Map<String, List<TemplateNode>> definitions;
    private final boolean refusesMissingKeys;

    private Template(
            List<TemplateNode> nodes, Map<String, List<TemplateNode>> definitions, boolean refusesMissingKeys) {
        this.refusesMissingKeys = refusesMissingKeys;
        this.definitions = definitions;
        this.nodes = nodes;
    }

    /** Finds the variables of the task, and other texts that stand for a name. */
    @FunctionalInterface
    public interface Variables {
        /** The value of {@code name}; empty if it has none. */
        String valueOf(String name);

        /** Whether {@code name} has a value, even an empty one. */
        default boolean isSet(String name) {
            return !valueOf(name).isEmpty();
        }

        /** The items of the variable that the servers keep under {@code path}; null if there is none. */
        default @Nullable Map<String, String> items(String path) throws TemplateFault {
            return null;
        }

        /** The result of a query to a provider; null if the provider has no such data. */
        default @Nullable Object data(String provider, DataQuery query) throws TemplateFault {
            return null;
        }

        /** The latest query is the first whose data are lacking; the rendering goes on only to find further queries. */
        default void onFirstLack() {}

        /** Whether a secret has been read, so that no message may quote a value. */
        default boolean hasSecrets() {
            return false;
        }
    }

    /**
     * Reads a template.
     *
     * @param left begins an action, such as <code>{{</code>
     * @param right ends it
     */
    public static Template parse(String text, String left, String right) throws TemplateFault {
        TemplateParser parser = new TemplateParser(ActionScanner.parts(text, left, right));
        return new Template(parser.parse(), parser.definitions(), false);
    }

    /** The same template, in which {@code .name} fails on a map without that key. */
    public Template refusingMissingKeys() {
        return new Template(nodes, definitions, true);
    }

    boolean refusesMissingKeys() {
        return refusesMissingKeys;
    }

    @Nullable
    List<TemplateNode> definition(String name) {
        return definitions.get(name);
    }

    /** What it reads. */
    public TemplateUses uses() {
        return new TemplateUses(nodes, definitions.values());
    }

    /** The text with the values of its actions, which may have the raw bytes of a {@link ByteText}. */
    public String render(Variables variables) throws TemplateFault {
        return render(variables, new WorkBudget(Rendering.STEPS_MAX));
    }

    String render(Variables variables, WorkBudget budget) throws TemplateFault {
        return new Rendering(this, variables, budget).render(nodes);
    }
}
