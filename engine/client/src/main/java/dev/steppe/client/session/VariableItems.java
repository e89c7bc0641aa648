package dev.steppe.client.session;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.gateway.GatewayMessage.Variable;
import dev.steppe.gateway.GatewayMessage.Variables;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Reads the variables that servers send. */
final class VariableItems {
    private static final TypeReference<TreeMap<String, String>> ITEMS = new TypeReference<>() {};

    private VariableItems() {}

    /** The items of each variable, by its path. */
    static Map<String, Map<String, String>> of(Variables variables) throws DriverFault {
        Map<String, Map<String, String>> items = new TreeMap<>();
        for (Variable variable : variables.variables()) {
            try {
                items.put(
                        variable.path(),
                        Jackson.MAPPER.readValue(variable.items().bytes(), ITEMS));
            } catch (IOException malformed) { // Its message could have values.
                throw DriverFault.lasting("variable " + variable.path() + " has other items than texts");
            }
        }
        return items;
    }
}
