package dev.steppe.jobfile;

import dev.steppe.hcl.Conversion;
import dev.steppe.hcl.Evaluator;
import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclFile;
import dev.steppe.hcl.HclProblem;
import dev.steppe.hcl.HclValue;
import dev.steppe.hcl.NearestName;
import dev.steppe.hcl.Place;
import dev.steppe.hcl.Scope;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** The values of the variables of a job file, from the sources that {@link JobVariables} names. */
final class VariableValues implements Scope.Namespace {
    private final Map<String, Variable> declared;
    private final Evaluator evaluator;
    private final Findings findings;
    private final Map<String, HclValue> values = new TreeMap<>();
    /** Where the value of each variable was given, for messages. */
    private final Map<String, HclProblem> sources = new TreeMap<>();

    VariableValues(Map<String, Variable> declared, Evaluator evaluator, Findings findings) {
        this.declared = declared;
        this.evaluator = evaluator;
        this.findings = findings;
    }

    private void hide(Variable variable, HclValue value) {
        if (!variable.isSensitive()) {
            return;
        }
        if (value instanceof HclValue.Sequence list) {
            list.items().forEach(item -> hide(variable, item));
        } else if (value instanceof HclValue.Mapping map) {
            map.fields().values().forEach(field -> hide(variable, field));
        } else {
            findings.hide(String.valueOf(Conversion.text(value)));
        }
    }

    /** Sets all values and checks them. */
    void read(JobVariables given) {
        for (Variable variable : declared.values()) {
            if (variable.whenUnset() != null) {
                hide(variable, variable.whenUnset());
                values.put(variable.name(), variable.whenUnset());
            }
            String inEnvironment = JobVariables.inEnvironment(variable.name());
            String text = given.environment().get(inEnvironment);
            if (text != null) {
                parse(variable, text, inEnvironment);
            }
        }
        given.files().forEach(this::read);
        if (!given.text().isBlank()) {
            read("Variables", given.text().getBytes(StandardCharsets.UTF_8), true);
        }
        given.assignments().forEach((name, text) -> {
            Variable variable = declared.get(name);
            String source = "--var " + WrittenNames.printable(name);
            if (variable == null) {
                findings.add(new HclProblem(source, Place.START, undeclared(name)));
            } else {
                parse(variable, text, source);
            }
        });
        for (Variable variable : declared.values()) {
            if (values.containsKey(variable.name())) {
                check(variable);
            } else if (!sources.containsKey(variable.name())) {
                findings.add(
                        variable.place(),
                        "The variable " + variable.name() + " has no value; give it with --var " + variable.name()
                                + "=VALUE or " + JobVariables.inEnvironment(variable.name()) + ", or add a default");
            }
        }
    }

    private String undeclared(String name) {
        return "The job file has no variable " + WrittenNames.printable(name)
                + NearestName.advice(name, declared.keySet(), "declare it with variable \"NAME\" { }");
    }

    private void parse(Variable variable, String text, String source) {
        sources.put(variable.name(), new HclProblem(source, Place.START, ""));
        hide(variable, new HclValue.Text(text));
        try {
            HclValue value = variable.parsed(text, evaluator);
            hide(variable, value);
            values.put(variable.name(), value);
        } catch (HclFault fault) {
            findings.add(HclProblem.of(source, fault));
        }
    }

    private void read(Path file) {
        try {
            read(file.toString(), HclFile.load(file), false);
        } catch (IOException e) {
            findings.add(new HclProblem(file.toString(), Place.START, "The file cannot be read; name a readable file"));
        }
    }

    private void read(String source, byte[] content, boolean isJoined) {
        try {
            for (Attribute attribute :
                    isJoined ? HclFile.parseJoinedAssignments(content) : HclFile.parseAssignments(content)) {
                Variable variable = declared.get(attribute.name());
                if (variable == null) {
                    findings.add(new HclProblem(source, attribute.place(), undeclared(attribute.name())));
                    continue;
                }
                Place at = attribute.value().place();
                sources.put(variable.name(), new HclProblem(source, at, ""));
                HclValue value = evaluator.evaluate(attribute.value(), Scope.CONSTANT);
                hide(variable, value);
                values.put(variable.name(), evaluator.converted(value, variable.type(), at));
            }
        } catch (HclFault fault) {
            findings.add(HclProblem.of(source, fault));
        }
    }

    private void check(Variable variable) {
        Scope scope = Scope.of(Map.of("var", this));
        for (Variable.Rule rule : variable.rules()) {
            try {
                HclValue result = evaluator.evaluate(rule.condition(), scope);
                Boolean isMet = Conversion.flag(result);
                if (isMet == null) {
                    throw new HclFault(rule.condition().place(), "The condition must be true or false");
                }
                if (!isMet) {
                    String message = Conversion.text(evaluator.evaluate(rule.message(), scope));
                    HclProblem source = sources.get(variable.name());
                    String reason = "The value of " + variable.name() + " breaks the rule on line "
                            + rule.place().line() + ": " + message;
                    if (source == null) {
                        findings.add(rule.place(), reason);
                    } else {
                        findings.add(new HclProblem(source.file(), source.place(), reason));
                    }
                    return;
                }
            } catch (HclFault fault) {
                findings.add(fault);
                return;
            }
        }
    }

    @Override
    public HclValue field(String name, Place place) throws HclFault {
        HclValue value = values.get(name);
        if (value != null) {
            return value;
        }
        if (declared.containsKey(name)) {
            throw new HclFault(place, "var." + name + " has no value");
        }
        throw new HclFault(
                place,
                () -> "There is no var." + WrittenNames.printable(name)
                        + NearestName.advice(name, declared.keySet(), "declare it with variable \"NAME\" { }"));
    }

    @Override
    public HclValue all(Place place) {
        return HclValue.Mapping.of(values);
    }
}
