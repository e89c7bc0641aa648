package dev.steppe.agent.routes.acl;

import dev.steppe.hcl.HclDocument;
import dev.steppe.hcl.HclProblem;
import dev.steppe.hcl.HclSection;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.Capability.Scope;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rules of a policy, parsed from HCL or JSON. An unknown name is a problem: a misspelt {@code deny} would grant
 * what its author meant to withhold.
 */
record AclPolicyText(List<AclRule> rules, List<String> problems) {
    private static final String WORKER = "worker";

    static AclPolicyText parse(String source) {
        HclDocument document = HclDocument.parse("Rules", source.getBytes(StandardCharsets.UTF_8));
        HclSection root = document.root();
        List<AclRule> rules = new ArrayList<>();
        for (Scope scope : Scope.values()) {
            if (scope != Scope.VARIABLES && root.has(scope.word())) {
                for (HclSection block :
                        scope.hasLabel() ? root.labelled(scope.word()) : List.of(root.section(scope.word()))) {
                    rules.add(new AclRule(
                            scope, labelOf(block), "", block.text("policy", ""), block.texts("capabilities")));
                    if (scope == Scope.NAMESPACE && block.has("variables")) {
                        addVariables(block, rules);
                    }
                }
            }
        }
        for (HclSection block : root.has(WORKER) ? root.labelled(WORKER) : List.<HclSection>of()) {
            if (labelOf(block).isEmpty()) { // Without a label, the rule would be the block of all nodes.
                root.problem(WORKER, "has an empty name");
            }
            rules.add(new AclRule(Scope.NODE, labelOf(block), "", block.text("policy", ""), List.of()));
        }
        List<String> problems =
                document.problems().stream().map(HclProblem::text).toList();
        return new AclPolicyText(
                rules,
                problems.isEmpty()
                        ? problems
                        : Stream.concat(missingLabels(root), problems.stream()).toList());
    }

    /** The parser takes the fields of such a block for labels, as in JSON, and so reports something else. */
    private static Stream<String> missingLabels(HclSection root) {
        Stream<String> words = Stream.of(Scope.values())
                .filter(scope -> scope != Scope.VARIABLES && scope.hasLabel())
                .map(Scope::word);
        return Stream.concat(words, Stream.of(WORKER))
                .filter(word -> root.sections(word).stream()
                        .anyMatch(block ->
                                block.labels().isEmpty() && (block.has("policy") || block.has("capabilities"))))
                .map(word -> word + " has no name: write " + word + " \"NAME\" { ... }");
    }

    private static void addVariables(HclSection namespace, List<AclRule> rules) {
        List<HclSection> paths = namespace.section("variables").labelled("path");
        if (paths.isEmpty()) {
            namespace.problem("variables", "has no path");
        }
        for (HclSection path : paths) {
            if (path.labels().size() > 1) {
                namespace.problem("variables", "has a path with several labels");
            }
            rules.add(new AclRule(Scope.VARIABLES, labelOf(namespace), labelOf(path), "", path.texts("capabilities")));
        }
    }

    /** Several labels make no valid name. */
    private static String labelOf(HclSection block) {
        return String.join(" ", block.labels());
    }
}
