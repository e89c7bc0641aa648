package dev.steppe.client.template;

import dev.steppe.client.template.TemplateNode.Expression;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** What the text of a template tells about its inputs, without rendering it. */
public final class TemplateUses {
    private final List<Call> calls = new ArrayList<>();
    private final SortedSet<String> computedCalls = new TreeSet<>();
    private final SortedSet<String> functions = new TreeSet<>();

    /**
     * A call whose first argument is a literal text.
     *
     * @param isConditional whether it stands in a branch or loop, so that a rendering may skip it
     */
    public record Call(String function, String argument, boolean isConditional) {}

    TemplateUses(List<TemplateNode> nodes, Collection<List<TemplateNode>> definitions) {
        visit(nodes, false);
        definitions.forEach(definition -> visit(definition, true));
    }

    /** The calls of these functions, in the order of the text. */
    public List<Call> callsOf(String... wanted) {
        List<String> names = List.of(wanted);
        return Collections.disjoint(functions, names)
                ? List.of()
                : calls.stream().filter(call -> names.contains(call.function())).toList();
    }

    /** Whether it calls {@code function} anywhere. */
    public boolean calls(String function) {
        return functions.contains(function);
    }

    /** Whether some call of {@code function} has a first argument that only a rendering knows. */
    public boolean computesArgumentOf(String function) {
        return computedCalls.contains(function);
    }

    private void visit(List<TemplateNode> nodes, boolean isConditional) {
        for (TemplateNode node : nodes) {
            if (node instanceof TemplateNode.Output output) {
                visit(output.pipeline().value(), isConditional);
            } else if (node instanceof TemplateNode.Choice choice) {
                visit(choice.condition().value(), isConditional);
                visit(choice.then(), true);
                visit(choice.otherwise(), true);
            } else if (node instanceof TemplateNode.Inclusion inclusion) {
                visit(inclusion.dot(), isConditional);
            } else if (node instanceof TemplateNode.Loop loop) {
                visit(loop.elements().value(), isConditional);
                visit(loop.body(), true);
                visit(loop.whenEmpty(), true);
            }
        }
    }

    private void visit(Expression expression, boolean isConditional) {
        if (expression instanceof Expression.Member field) {
            visit(field.of(), isConditional);
        } else if (expression instanceof Expression.Call call) {
            functions.add(call.function());
            if (call.arguments().isEmpty()) {
                return;
            }
            if (call.arguments().get(0) instanceof Expression.Constant first && first.value() instanceof String text) {
                calls.add(new Call(call.function(), text, isConditional));
            } else {
                computedCalls.add(call.function());
            }
            boolean mayStop = call.function().equals("and") || call.function().equals("or");
            call.arguments().forEach(argument -> visit(argument, isConditional || mayStop));
        }
    }
}
