package dev.steppe.client.template;

import java.util.ArrayList;
import java.util.List;

/** The effects that nodes may have had, which a rendering skips because it lacks the data for their condition. */
final class SkippedNodes {
    private final List<String> assigned = new ArrayList<>();
    private boolean mayBreak;
    private boolean mayContinue;
    private int count;

    SkippedNodes(List<TemplateNode> nodes) {
        visit(nodes, true);
    }

    private void visit(List<TemplateNode> nodes, boolean isOfOuterLoop) {
        for (TemplateNode node : nodes) {
            count++;
            if (node instanceof TemplateNode.Output output) {
                visit(output.pipeline());
            } else if (node instanceof TemplateNode.Choice choice) {
                visit(choice.condition());
                visit(choice.then(), isOfOuterLoop);
                visit(choice.otherwise(), isOfOuterLoop);
            } else if (node instanceof TemplateNode.Loop loop) {
                visit(loop.elements());
                visit(loop.body(), false);
                visit(loop.whenEmpty(), isOfOuterLoop);
            } else if (node instanceof TemplateNode.Jump jump && isOfOuterLoop) {
                mayBreak |= jump.isBreak();
                mayContinue |= !jump.isBreak();
            }
        }
    }

    private void visit(TemplateNode.Pipeline pipeline) {
        count += pipeline.names().size();
        if (!pipeline.isDeclared()) {
            assigned.addAll(pipeline.names());
        }
    }

    /** The variables that they may change. */
    List<String> assigned() {
        return assigned;
    }

    boolean mayBreak() {
        return mayBreak;
    }

    boolean mayContinue() {
        return mayContinue;
    }

    /** The number of nodes and names that were visited. */
    int count() {
        return count;
    }
}
