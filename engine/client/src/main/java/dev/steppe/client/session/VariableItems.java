package dev.steppe.client.session;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Variable;
import dev.steppe.gateway.GatewayMessage.Variables;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.refusal.RefusalCode;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Reads the variables that servers send. */
final class VariableItems {
    private static final TypeReference<TreeMap<String, String>> ITEMS = new TypeReference<>() {};

    private VariableItems() {}

    /** Whether the task may not read the variable. */
    static boolean isDenial(Answer response) {
        return response instanceof GatewayMessage.Refused refused
                && refused.refusal().code() == RefusalCode.PERMISSION_DENIED;
    }

    /** The items of each variable in a response, by its path; throws if the servers have sent none. */
    static Map<String, Map<String, String>> itemsOf(Answer response) throws DriverFault {
        if (response instanceof GatewayMessage.Variables variables) {
            return of(variables);
        }
        if (!(response instanceof GatewayMessage.Refused refused)) {
            throw DriverFault.passing("no server has answered with the variables of the task");
        }
        // The message of this code has the engine's id of the allocation, which users do not know.
        throw DriverFault.passing(
                refused.refusal().code() == RefusalCode.ALLOCATION_OF_OTHER_CLIENT
                        ? "the servers give this allocation no variables: it has ended, or is not on this machine"
                        : refused.sentence());
    }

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
