package dev.steppe.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.network.NetworkStatus;

/** The address of an allocation within its stored {@link TaskStates}, beside the {@link StoredRegistrations}. */
public final class StoredNetworkStatus {
    private static final String FIELD = "NetworkStatus";

    private StoredNetworkStatus() {}

    /** The value of the field; empty for {@link NetworkStatus#NONE}. */
    static String text(NetworkStatus status) {
        return status.equals(NetworkStatus.NONE)
                ? ""
                : JsonNodeFactory.instance
                        .objectNode()
                        .put("InterfaceName", status.interfaceName())
                        .put("Address", status.address())
                        .put("AddressIPv6", status.addressIpv6())
                        .toString();
    }

    /** Removes the status from {@code states}, and returns it. */
    public static NetworkStatus take(JsonNode states) {
        for (JsonNode task : states) {
            if (task instanceof ObjectNode fields && fields.has(FIELD)) {
                JsonNode status = fields.remove(FIELD);
                return new NetworkStatus(
                        status.path("InterfaceName").asText(),
                        status.path("Address").asText(),
                        status.path("AddressIPv6").asText());
            }
        }
        return NetworkStatus.NONE;
    }
}
